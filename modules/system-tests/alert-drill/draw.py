"""Draws each row of the dashboard as an SVG file, from the Prometheus of a drill.

    draw.py DASHBOARD PROMETHEUS START END DIRECTORY

Queries, legends, units, thresholds, mappings and positions are those of the dashboard. Fails if a panel has no data.
"""
import json
import math
import re
import sys
from html import escape
from pathlib import Path
from urllib.parse import urlencode
from urllib.request import urlopen

dashboard, prometheus, start, end, directory = sys.argv[1:]
start, end = int(start), int(end)

# The value of the variable $instance for each row: the server on which that row has most to show.
INSTANCES = {"Transactions": "clients", "Latency": "slow", "Versions": "clients", "Engine": "compaction", "Capacity": "disk",
             "Requests and process": "engine", "Watchers": "watchers", "Mirrors": "mirror", "Cluster": "n[123]",
             "Jobs and checkpoints": "checkpoint"}
LINES = "#2f81f7 #d9822b #2da44e #bf4b8a #8250df #1b9aaa #9a6700 #cf222e #57606a #86b300 #ff80c0 #003f88".split()
COLORS = {"green": "#2da44e", "yellow": "#d4a72c", "orange": "#e16f24", "red": "#cf222e"}
SUFFIXES = {"bytes": "B", "Bps": "B/s", "ops": "ops/s", "opm": "ops/min", "reqps": "req/s", "short": "", "none": ""}
COLUMN, LINE, STEP = 56, 36, 15


def series(panel, instance):
    """Returns the name and the points of each series. Grafana's $__rate_interval is four times the scrape interval."""
    found = []
    for target in panel["targets"]:
        query = target["expr"].replace("$__rate_interval", "1m").replace("$namespace", ".*").replace("$instance", instance)
        form = urlencode({"query": query, "start": end if target["instant"] else start, "end": end, "step": STEP})
        for each in json.load(urlopen(prometheus + "/api/v1/query_range", form.encode()))["data"]["result"]:
            points = {time: float(value) for time, value in each["values"] if math.isfinite(float(value))}
            if points:
                found.append((re.sub(r"{{(\w+)}}", lambda label: each["metric"].get(label[1], ""), target["legendFormat"]), points))
    return found


def scale(value, unit):
    """Returns the size and the name of the multiple of the unit in which a value is written."""
    if unit == "percentunit":
        return 0.01, "%"
    if unit == "s":
        sizes = [(1e-6, "µs"), (1e-3, "ms"), (1, "s"), (60, "min"), (3600, "h")] if value else [(1, "s")]
    elif unit in ("bytes", "Bps"):
        sizes = [(1024 ** power, prefix + SUFFIXES[unit]) for power, prefix in enumerate(["", "Ki", "Mi", "Gi", "Ti"])]
    else:
        sizes = [(1000 ** power, prefix + SUFFIXES[unit]) for power, prefix in enumerate([""] if unit == "none" else ["", "K", "M"])]
    return max((size for size in sizes if size[0] <= value), default=sizes[0])


def written(value, unit):
    size, name = scale(value, unit)
    return f"{float(f'{value / size:.3g}'):g} {name}".strip()


def text(x, y, words, more=""):
    return f'<text x="{x:.0f}" y="{y:.0f}"{more}>{escape(words)}</text>'


def stat(panel, found, width, height):
    field = panel["fieldConfig"]["defaults"]
    name, value = found[0][0], found[0][1][end]
    color = [step["color"] for step in field["thresholds"]["steps"] if step["value"] is None or step["value"] <= value][-1]
    shown = {"text": name if panel["options"]["textMode"] == "name" else written(value, field["unit"]), "color": color}
    for mapping in field["mappings"]:
        shown = mapping["options"].get(f"{value:g}", shown)
    yield f'<rect x="8" y="30" width="{width - 16}" height="{height - 38}" fill="{COLORS[shown["color"]]}"/>'
    size = min(28, 1.7 * (width - 20) // len(shown["text"]))
    yield text(width / 2, height / 2 + 18, shown["text"], f' text-anchor="middle" fill="#fff" font-size="{size:.0f}"')


def stacked(panel, found):
    unstacked = [override["matcher"]["options"].strip("/") for override in panel["fieldConfig"]["overrides"]]
    below = {}
    for name, points in found:
        if panel["fieldConfig"]["defaults"]["custom"]["stacking"]["mode"] == "normal" and not any(re.search(each, name) for each in unstacked):
            points = below = {time: value + below.get(time, 0) for time, value in points.items()}
        yield points


def path(points, x, y):
    """Returns the path of a series, with a gap where it has no value, and without the inner points of level stretches."""
    level = lambda time: round(y(points[time])) if time in points else None
    kept = [time for time in points if not level(time - STEP) == level(time) == level(time + STEP)]
    return "".join(f"{'L' if time - STEP in points else 'M'}{x(time):.0f} {level(time)}{'' if time - STEP in points else 'h0'}" for time in kept)


def graph(panel, found, width, height):
    field, drawn = panel["fieldConfig"]["defaults"], list(stacked(panel, found))
    labels = [f"{name}: {written(max(points.values()), field['unit'])}" for name, points in found]
    columns = max(1, (width - 16) // (6 * max(map(len, labels)) + 22))
    left, right, top, bottom = 72, width - 14, 36, height - 30 - 13 * math.ceil(len(found) / columns)
    most = field.get("max") or max(max(points.values()) for points in drawn) or 1
    size = scale(most, field["unit"])[0]
    power = size * 10 ** math.floor(math.log10(most / size / 5))
    step = next(power * times for times in (1, 2, 5, 10) if power * times * 5 >= most * 0.999)
    ticks = math.ceil(most / step - 1e-6)
    x = lambda time: left + (right - left) * (time - start) / (end - start)
    y = lambda value: bottom - (bottom - top) * value / (ticks * step)
    for tick in (step * each for each in range(ticks + 1)):
        yield f'<path d="M{left} {y(tick):.0f}H{right}" stroke="#e4e7eb"/>' + text(left - 5, y(tick) + 4, written(tick, field["unit"]), ' text-anchor="end"')
    for time in range(start, end, 600):
        yield text(x(time), bottom + 14, f"{(time - start) // 60} min", ' text-anchor="middle"')
    for limit in field["thresholds"]["steps"][1:]:
        if field["custom"]["thresholdsStyle"]["mode"] != "off" and limit["value"] <= ticks * step:
            yield f'<path d="M{left} {y(limit["value"]):.0f}H{right}" stroke="{COLORS[limit["color"]]}" stroke-dasharray="6 4"/>'
    for index, (label, points) in enumerate(zip(labels, drawn)):
        at, line = 12 + index % columns * ((width - 16) // columns), bottom + 30 + 13 * (index // columns)
        yield f'<path class="line" d="{path(points, x, y)}M{at} {line - 4}h10" stroke="{LINES[index % len(LINES)]}"/>' + text(at + 14, line, label)


rows, empty = [], []
for panel in json.load(open(dashboard))["panels"]:
    rows.append((panel, [])) if panel["type"] == "row" else rows[-1][1].append(panel)
Path(directory).mkdir(exist_ok=True)
for row, panels in rows:
    instance, parts = INSTANCES.get(row["title"], "healthy"), []
    for panel in panels:
        grid, found = panel["gridPos"], series(panel, instance)
        width, height, top = COLUMN * grid["w"] - 6, LINE * grid["h"] - 6, LINE * (grid["y"] - row["gridPos"]["y"])
        parts += [f'<g transform="translate({COLUMN * grid["x"] + 3} {top})"><rect width="{width}" height="{height}" fill="none" stroke="#d0d7de"/>',
                  text(8, 19, panel["title"], ' class="title"')]
        parts += [*((stat if panel["type"] == "stat" else graph)(panel, found, width, height) if found else [text(8, 60, "No data")]), "</g>"]
        empty += [] if found else [panel["title"]]
    heading = f"{row['title']}, instance {instance}" + ("" if panels[0]["type"] == "stat" else " (legends show the maximum)")
    Path(directory, re.sub(r"\W+", "-", row["title"].lower()) + ".svg").write_text("\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {24 * COLUMN} {top + height + 4}" font-family="sans-serif" font-size="10" fill="#1f2328">',
        "<style>.title{font-size:14px;font-weight:600}.line{fill:none;stroke-width:1.5;stroke-linecap:round;stroke-linejoin:round}</style>",
        '<rect width="100%" height="100%" fill="#fff"/>', text(6, 24, heading, ' class="title"'), *parts, "</svg>\n"]))
sys.exit(f"No data in the panels {empty}." if empty else 0)
