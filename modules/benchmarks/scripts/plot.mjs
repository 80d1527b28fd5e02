// Draws throughput and processor time, one bar per server, from what `servers --csv` wrote.
//
//   node plot.mjs RESULT.csv OUT.svg
//
// The background is transparent, and all colours lie midway between black and white, so that the
// picture can be read on either.

import { readFile, writeFile } from "node:fs/promises";
import { View, parse, read } from "vega";
import { compile } from "vega-lite";

const TEXT = "#7a7a7a";
const GRID = "#7a7a7a40";
const COLOURS = {
  varve: "#e8590c",
  optimistic: "#2f86d6",
};

const CONFIG = {
  font: "sans-serif",
  view: { stroke: null },
  title: { color: TEXT, subtitleColor: TEXT },
  axis: { labelColor: TEXT, titleColor: TEXT, domainColor: TEXT, tickColor: TEXT, gridColor: GRID },
  legend: { labelColor: TEXT, titleColor: TEXT, symbolOpacity: 1 },
  header: { labelColor: TEXT, labelFontSize: 12, labelFontWeight: "bold" },
};

/** A column with a panel for each load. Whiskers, if any, go from the field `low` to the field `high`. */
function serverPanels(title, field, { low, high = field, hasLabels }) {
  const x = (name) => ({ field: name, type: "quantitative", title: null, axis: { format: "~s", tickCount: 4 } });
  const colour = {
    field: "kind",
    scale: { domain: ["varve", "postgresql", "valkey", "etcd"], range: [COLOURS.varve, ...Array(3).fill(COLOURS.optimistic)] },
    legend: null,
  };
  return {
    title: { text: title, anchor: "end", fontSize: 12 },
    facet: {
      row: { field: "load", sort: null, title: null, header: { labels: hasLabels, labelAngle: 0, labelAlign: "left" } },
    },
    spec: {
      width: 230,
      height: { step: 16 },
      encoding: { y: { field: "label", sort: null, title: null, axis: { labels: hasLabels, ticks: false, labelPadding: 6 } } },
      layer: [
        { mark: "bar", encoding: { x: x(field), color: colour } },
        ...(low ? [{ mark: { type: "rule", color: "#555" }, encoding: { x: x(low), x2: { field: high } } }] : []),
        { mark: { type: "text", align: "left", dx: 4, color: TEXT }, encoding: { x: x(high), text: { field, format: ",.0f" } } },
      ],
    },
    resolve: { scale: { x: "independent" } },
  };
}

function serverSpecification(csv) {
  const rows = read(csv, { type: "csv" })
    .filter((row) => row.workload !== "first-puts")
    .map((row) => ({
      ...row,
      load: `${row.workload}, ${row.threads} thread${row.threads === "1" ? "" : "s"}`,
      label: `${row.contender} ${row.version}`.trim(),
      rate: Number(row.per_second),
      min: Number(row.min_per_second),
      max: Number(row.max_per_second),
      cpu: Number(row.server_cpu_us),
    }));
  const [first] = rows;
  return {
    background: null,
    title: {
      text: `Puts and gets of ${first.value_bytes} bytes, ${Number(first.keys).toLocaleString("en-US")} keys`,
      subtitle: [
        `Median of ${first.rounds} rounds of ${Number(Number(first.seconds).toFixed(1))} s; lines from least to most`,
        `${first.processor}, ${first.cores} cores shared with the Java clients; ${first.time.slice(0, 10)}`,
      ],
      anchor: "start",
      offset: 14,
    },
    data: { values: rows },
    hconcat: [
      serverPanels("Requests per second (more is better)", "rate", { low: "min", high: "max", hasLabels: true }),
      serverPanels("Server's processor time per request, µs (less is better)", "cpu", { hasLabels: false }),
    ],
    config: CONFIG,
  };
}

async function draw(specified) {
  const view = new View(parse(compile(specified).spec), { renderer: "none" });
  try {
    return await view.toSVG();
  } finally {
    view.finalize();
  }
}

const [input, output] = process.argv.slice(2);
if (output) {
  await writeFile(output, `${await draw(serverSpecification(await readFile(input, "utf8")))}\n`);
} else {
  console.error("Usage: node plot.mjs RESULT.csv OUT.svg");
  process.exitCode = 2;
}
