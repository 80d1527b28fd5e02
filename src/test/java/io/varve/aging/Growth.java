package io.varve.aging;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The daily censuses of a run, and the verdict on them. Most sizes rise and fall, so it compares
 * the peak of the second half of the run with that of the first half. What grows evenly doubles.
 */
final class Growth {
  private static final double TOLERANCE = 1.25;

  /** What chance adds to a count, such as a file that is being written. */
  private static final long SLACK = 4;

  private static final long SLACK_BYTES = 16 << 10;

  private final List<Map<String, Long>> days = new ArrayList<>();
  private final List<Allowance> allowances;

  /**
   * Sizes that may grow.
   *
   * @param names a regular expression
   * @param upTo a size that is always accepted, because a bound applies there
   * @param perDay the growth that is accepted for each day
   */
  record Allowance(String names, long upTo, long perDay, String reason) {
    static Allowance bounded(String names, long upTo) {
      return new Allowance(names, upTo, 0, "up to " + upTo);
    }

    static Allowance perJob(String names, long each) {
      return new Allowance(names, 0, each * HttpTeam.JOBS_PER_DAY, "with the jobs of the queue");
    }
  }

  Growth(List<Allowance> allowances) {
    this.allowances = allowances;
  }

  void add(Census census) {
    days.add(census.sizes());
  }

  /** Returns the lines of the {@link #table} for the sizes that grow more than they may. */
  List<String> failures() {
    return names().stream().filter(name -> !isAccepted(name)).map(this::line).toList();
  }

  /** Returns a line for each size, except for the small collections in the heap. */
  String table() {
    StringBuilder table = new StringBuilder();
    table.append("%-72s %12s %12s %12s%n".formatted("", "1st half", "2nd half", "last day"));
    for (String name : names()) {
      if (!name.contains(" heap ") || Math.max(early(name), late(name)) > SLACK) {
        table.append(line(name)).append(System.lineSeparator());
      }
    }
    return table.toString();
  }

  private String line(String name) {
    String reason = isAccepted(name) ? allowanceOf(name).reason : "GROWS";
    String verdict = grows(name, 0) ? reason : "";
    long last = days.getLast().getOrDefault(name, 0L);
    return String.format(
            Locale.ROOT,
            "%-72s %,12d %,12d %,12d  %s",
            name,
            early(name),
            late(name),
            last,
            verdict)
        .stripTrailing();
  }

  private boolean isAccepted(String name) {
    Allowance allowance = allowanceOf(name);
    return late(name) <= allowance.upTo || !grows(name, allowance.perDay * (days.size() - half()));
  }

  private boolean grows(String name, long accepted) {
    long slack = name.endsWith("bytes") ? SLACK_BYTES : SLACK;
    return late(name) > TOLERANCE * early(name) + slack + accepted;
  }

  private Allowance allowanceOf(String name) {
    return allowances.stream()
        .filter(allowance -> name.matches(allowance.names))
        .findFirst()
        .orElse(new Allowance(name, 0, 0, ""));
  }

  private long early(String name) {
    return peak(name, days.subList(0, half()));
  }

  private long late(String name) {
    return peak(name, days.subList(half(), days.size()));
  }

  private int half() {
    return days.size() / 2;
  }

  private static long peak(String name, List<Map<String, Long>> days) {
    return days.stream().mapToLong(day -> day.getOrDefault(name, 0L)).max().orElse(0);
  }

  private SortedSet<String> names() {
    SortedSet<String> names = new TreeSet<>();
    days.forEach(day -> names.addAll(day.keySet()));
    return names;
  }
}
