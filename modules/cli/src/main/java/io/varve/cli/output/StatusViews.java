package io.varve.cli.output;

import com.google.errorprone.annotations.FormatMethod;
import io.varve.client.admin.HotKey;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The text of the commands {@code status}, {@code top} and {@code member}. */
public final class StatusViews {
  private static final List<String> BYTE_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB");

  private static final int SHOWN_RULES = 5;

  private StatusViews() {}

  /**
   * Returns one screen of {@code top}.
   *
   * @param status the response to {@code GET /v1/status}
   * @param cluster the response to {@code GET /v1/cluster}
   * @param hotKeys null if the caller may not read keys
   */
  public static String top(JsonNode status, JsonNode cluster, @Nullable List<HotKey> hotKeys) {
    StringJoiner sections = new StringJoiner("\n\n");
    sections.add(headline(status)).add(figures(status).toString());
    if (!cluster.path("members").isEmpty()) {
      sections.add(members(cluster));
    }
    return sections.add(conflicts(hotKeys)).toString();
  }

  /** Returns the screen of {@code status} for a response to {@code GET /v1/status}. */
  public static String status(JsonNode status) {
    Table table =
        figures(status)
            .row(
                "Durability",
                status.path("durability").asString("-").toLowerCase(Locale.ROOT).replace('_', '-'));
    JsonNode retention = status.path("retention");
    String limit =
        retention.hasNonNull("maxHistoryBytes")
            ? fill(" of at most #", retention, "maxHistoryBytes")
            : "";
    table.row("History", fill("#", retention, "historyBytes") + limit);
    JsonNode rules = retention.path("rules");
    for (int i = 0; i < Math.min(rules.size(), SHOWN_RULES); i++) {
      table.row(i == 0 ? "Retention" : "", rule(rules.get(i), rules.size() > 1));
    }
    if (rules.size() > SHOWN_RULES) {
      table.row("", "and " + (rules.size() - SHOWN_RULES) + " more; see --output json");
    }
    String health = status.at("/health/state").asString("-");
    return "%s\n\n%s".formatted(headline(status), table.row("Health", health));
  }

  private static String rule(JsonNode rule, boolean hasOthers) {
    JsonNode prefix = rule.path("prefix");
    String keys =
        prefix.isMissingNode()
            ? (hasOthers ? "other keys" : "all keys")
            : KeyEscaping.writeLine(KeyEscaping.ofJson(prefix));
    String keepAge = rule.path("keepAge").asString("");
    keepAge = keepAge.startsWith("P") ? age(Duration.parse(keepAge).toSeconds()) : keepAge;
    return keys
        + ": "
        + keepAge
        + fill(", and at least # versions", rule, "keepVersions")
        + "; readable from revision "
        + rule.path("oldestRevision").asLong(0)
        + (rule.path("shortened").asBoolean(false) ? "; shortened to fit" : "");
  }

  private static String headline(JsonNode status) {
    String reason = status.path("stateReason").asString("");
    Stream<String> problems =
        status.has("health")
            ? status.at("/health/problems").valueStream().map(JsonNode::asString)
            : Stream.of(reason).filter(line -> !line.isEmpty());
    return "Varve %s, store %s: %s, up %s%s"
        .formatted(
            status.path("version").asString(),
            status.path("storeId").asString(),
            status.path("state").asString(),
            age(status.path("uptimeSeconds").asLong(0)),
            problems.map(line -> "\n" + line).collect(Collectors.joining()));
  }

  private static Table figures(JsonNode status) {
    JsonNode rates = status.path("transactions");
    boolean isIdle = rates.path("perSecond").asDouble(0) == 0;
    String rate =
        format(
            "%,.1f/s, %,.1f/s committed, %.1f%% succeeded, ",
            rates.path("perSecond").asDouble(0),
            rates.path("committedPerSecond").asDouble(0),
            100 * rates.path("successRatio").asDouble(1));
    String latency =
        format(
            "p50 %,.1f ms, p90 %,.1f ms, p99 %,.1f ms",
            rates.path("p50Ms").asDouble(0),
            rates.path("p90Ms").asDouble(0),
            rates.path("p99Ms").asDouble(0));
    return new Table()
        .row(
            "Transactions",
            (isIdle ? "0/s, " : rate) + fill("# active", status, "activeTransactions"))
        .row("Latency", isIdle ? "-" : latency)
        .row("Revision", status.path("revision") + ", durable " + status.path("durableRevision"))
        .row(
            "Keys",
            fill(status.has("keysRevision") ? "#" : "# so far", status, "keys")
                + fill(", with about # versions", status, "versions"))
        .row("Readers", fill("# snapshots, # holds", status, "openSnapshots", "holds"))
        .row(
            "Unflushed",
            fill("# commits, #, ", status, "lag/revisions", "memtableBytes")
                + "oldest "
                + age(status.at("/lag/seconds").asLong(0)))
        .row(
            "Disk",
            fill("# SST files, # log, # free", status, "sstBytes", "logBytes", "diskFreeBytes"));
  }

  /** Replaces each # with the next member of {@code status}, as a size or a count. */
  private static String fill(String template, JsonNode status, String... members) {
    String text = template;
    for (String member : members) {
      long number = status.at('/' + member).asLong(0);
      text = text.replaceFirst("#", member.endsWith("Bytes") ? size(number) : count(number));
    }
    return text.replaceAll("(?<![\\d,])(1 [a-z]+)s\\b", "$1"); // 1 hold
  }

  private static String conflicts(@Nullable List<HotKey> hotKeys) {
    if (hotKeys == null) {
      return "Conflicts are shown only to a caller that may read keys.";
    } else if (hotKeys.isEmpty()) {
      return "No conflicts in the last five minutes.";
    }
    Table table = new Table().row("CONFLICTS", "KEY");
    for (HotKey hot : hotKeys) {
      table.row(format("%9s", count(hot.conflicts())), KeyEscaping.writeLine(hot.key()));
    }
    return table.toString();
  }

  /**
   * Returns a table of the members, and the failover problems, in a response to {@code GET
   * /v1/cluster}.
   */
  public static String members(JsonNode cluster) {
    Table table = new Table().row("ID", "STATE", "ADDRESS", "HTTP");
    for (JsonNode member : cluster.path("members")) {
      boolean isReachable = member.path("reachable").asBoolean(true);
      table.row(
          member.path("id").asString(),
          isReachable ? member.path("state").asString("-") : "UNREACHABLE",
          member.path("address").asString(),
          member.path("http").asString());
    }
    StringJoiner lines = new StringJoiner("\n").add(table.toString());
    for (JsonNode problem : cluster.path("failoverProblems")) {
      lines.add("Failover at risk: " + problem.asString());
    }
    return lines.toString();
  }

  private static String count(long number) {
    return format("%,d", number);
  }

  static String size(long bytes) {
    int unit = Math.min((63 - Long.numberOfLeadingZeros(bytes | 1)) / 10, BYTE_UNITS.size() - 1);
    return unit == 0
        ? bytes + " B"
        : format("%.1f %s", bytes / Math.pow(1024, unit), BYTE_UNITS.get(unit));
  }

  static String age(long seconds) {
    Duration age = Duration.ofSeconds(seconds);
    if (age.toDays() > 0) {
      return age.toDays() + "d" + rest(age.toHoursPart(), 'h');
    } else if (age.toHours() > 0) {
      return age.toHours() + "h" + rest(age.toMinutesPart(), 'm');
    }
    return age.toMinutes() > 0
        ? age.toMinutes() + "m" + rest(age.toSecondsPart(), 's')
        : seconds + "s";
  }

  private static String rest(int amount, char unit) {
    return amount == 0 ? "" : " " + amount + unit;
  }

  @FormatMethod
  private static String format(String pattern, Object... values) {
    return String.format(Locale.ROOT, pattern, values);
  }
}
