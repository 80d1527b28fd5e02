package io.varve.bench.servers;

import io.varve.bench.measure.CsvFile;
import io.varve.bench.measure.RoundStatistics;
import io.varve.bench.measure.RunEnvironment;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Collects the rounds of a run, and reports their medians. */
final class ServerResults {
  /** The workload of the puts that directly follow a start. */
  private static final String FIRST_PUTS = "first-puts";

  private static final double MEBIBYTE = 1 << 20;
  private static final String COLUMNS = "%-10s %7s  %-16s %10s %18s %10s %10s %8s%n";

  private final PrintStream out;
  private final Map<Row, List<Round>> rounds = new LinkedHashMap<>();

  private record Row(String workload, int threads, ServerSpec server) {}

  /** The last two figures are those of a start, and null for a warm server. */
  private record Round(LoadResult load, @Nullable Double readyMillis, @Nullable Double readyMib) {
    double rate() {
      return load.calls().rate();
    }

    @Nullable Double serverMicros() {
      return load.calls().microsPerCall(load.serverCpuSeconds());
    }

    @Nullable Double clientMicros() {
      return load.calls().clientMicros();
    }

    @Nullable Double residentMib() {
      return mebibytes(load.serverResidentBytes());
    }
  }

  ServerResults(PrintStream out) {
    this.out = out;
  }

  void add(ServerSpec server, LoadWorkload workload, LoadResult load) {
    add(new Row(workload.toString(), load.threads(), server), new Round(load, null, null));
  }

  void addStart(ServerSpec server, Duration ready, @Nullable Long readyBytes, LoadResult load) {
    Round round = new Round(load, (double) ready.toMillis(), mebibytes(readyBytes));
    add(new Row(FIRST_PUTS, load.threads(), server), round);
  }

  private void add(Row row, Round round) {
    rounds.computeIfAbsent(row, _ -> new ArrayList<>()).add(round);
    print(row, List.of(round));
  }

  void printHeader(String title) {
    out.printf("%n%s%n", title);
    out.printf(
        COLUMNS,
        "workload",
        "threads",
        "server",
        "requests/s",
        "range",
        "server us",
        "client us",
        "MiB");
  }

  /** Reports the most processor time that the other clusters took during one measurement. */
  void printIdleUse(double cores) {
    out.printf(Locale.ROOT, "The idle clusters used at most %.2f cores.%n", cores);
  }

  void printMedians() {
    printHeader("Medians");
    rounds.forEach(this::print);
    rounds.forEach(
        (row, all) -> {
          if (row.workload().equals(FIRST_PUTS)) {
            out.printf(
                Locale.ROOT,
                "%s: ready after %s ms with %s MiB; its first puts run at %.2f of the warm rate%n",
                row.server().name(),
                whole(median(all, Round::readyMillis)),
                whole(median(all, Round::readyMib)),
                shareOfWarmRate(row));
          }
        });
  }

  private void print(Row row, List<Round> some) {
    RoundStatistics rate = RoundStatistics.of(some, Round::rate);
    out.printf(
        COLUMNS,
        row.workload(),
        row.threads(),
        row.server().name(),
        whole(rate.median()),
        some.size() == 1 ? "" : whole(rate.min()) + " to " + whole(rate.max()),
        whole(median(some, Round::serverMicros)),
        whole(median(some, Round::clientMicros)),
        whole(median(some, Round::residentMib)));
  }

  /** Writes a line for each workload, number of threads and server. */
  void write(CsvFile csv, RunEnvironment environment, int nodes, int keys, int valueBytes)
      throws IOException {
    for (Row row : rounds.keySet()) {
      Map<String, Object> cells = cells(row);
      cells.put("nodes", nodes);
      cells.put("keys", keys);
      cells.put("value_bytes", valueBytes);
      cells.put("time", environment.time());
      cells.put("processor", environment.processor());
      cells.put("cores", environment.cores());
      cells.replaceAll((_, value) -> value == null ? "" : value);
      csv.append(cells);
    }
  }

  private Map<String, Object> cells(Row row) throws IOException {
    List<Round> all = rounds.get(row);
    RoundStatistics rate = RoundStatistics.of(all, Round::rate);
    Map<String, Object> cells = new LinkedHashMap<>();
    cells.put("workload", row.workload());
    cells.put("threads", row.threads());
    cells.put("server", row.server().name());
    cells.put("kind", row.server().kind().name().toLowerCase(Locale.ROOT));
    cells.put("version", row.server().version());
    cells.put("requests_per_second", rate.median());
    cells.put("min_per_second", rate.min());
    cells.put("max_per_second", rate.max());
    cells.put("p99_ms", median(all, round -> round.load().calls().p99Millis()));
    cells.put("server_cpu_us", median(all, Round::serverMicros));
    cells.put("client_cpu_us", median(all, Round::clientMicros));
    cells.put("resident_mib", median(all, Round::residentMib));
    cells.put("ready_ms", median(all, Round::readyMillis));
    cells.put("ready_resident_mib", median(all, Round::readyMib));
    cells.put(
        "share_of_warm_rate", row.workload().equals(FIRST_PUTS) ? shareOfWarmRate(row) : null);
    cells.put("rounds", all.size());
    cells.put("seconds", all.getFirst().load().seconds());
    return cells;
  }

  private double shareOfWarmRate(Row first) {
    Row warm = new Row(LoadWorkload.PUT.toString(), first.threads(), first.server());
    return median(rounds.get(first), Round::rate) / median(rounds.get(warm), Round::rate);
  }

  static <T> @Nullable Double median(List<T> all, Function<T, @Nullable Double> figure) {
    RoundStatistics statistics = RoundStatistics.of(all, figure);
    return statistics == null ? null : statistics.median();
  }

  private static @Nullable Double mebibytes(@Nullable Long bytes) {
    return bytes == null ? null : bytes / MEBIBYTE;
  }

  static String whole(@Nullable Double figure) {
    return figure == null ? "-" : String.format(Locale.ROOT, "%,.0f", figure);
  }
}
