package io.varve.cli.output;

import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.history.CommitInfo;
import io.varve.client.history.CommitSummary;
import io.varve.client.history.KeyDifference;
import io.varve.client.history.KeyVersion;
import io.varve.client.history.RevertResult;
import io.varve.client.watch.WatchEvent;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A result to print, in three forms.
 *
 * @param json for programs, in the form of the HTTP API
 * @param text for pipes; empty for nothing
 * @param pretty computes the text for a terminal
 */
public record CommandOutput(JsonNode json, String text, Supplier<String> pretty) {
  private static final String KEY = "key";
  private static final String VALUE = "value";
  private static final String DELETED = "deleted";
  private static final String REVISION = "revision";

  /** Creates a result that has the same text on a terminal as in a pipe. */
  public CommandOutput(JsonNode json, String text) {
    this(json, text, () -> text);
  }

  /** Returns the header for the rows of {@link #element(JsonNode, List)}, such as CREATED AT. */
  public static List<String> header(List<String> columns) {
    return columns.stream()
        .map(name -> name.replaceAll("(?=\\p{Upper})", " ").toUpperCase(Locale.ROOT))
        .toList();
  }

  /**
   * Creates the output for an element of a list. On a terminal, the element is a table row with the
   * given columns.
   */
  public static CommandOutput element(JsonNode json, List<String> columns) {
    return new CommandOutput(
        json,
        element(json).text(),
        () ->
            columns.stream()
                .map(name -> cell(name, json.path(name)))
                .collect(Collectors.joining("\t")));
  }

  private static String cell(String name, JsonNode value) {
    if (value.isMissingNode() || value.isNull()) {
      return "-";
    } else if (name.equals("bytes") || name.endsWith("Bytes")) {
      return StatusViews.size(value.asLong());
    }
    return plain(value);
  }

  /** Creates the output for a JSON object, whose text has one line for each field. */
  public static CommandOutput of(JsonNode json) {
    return new CommandOutput(json, members(json, "").collect(Collectors.joining("\n")));
  }

  /** Creates the output for an element of a list, whose text is a single line. */
  public static CommandOutput element(JsonNode json) {
    return new CommandOutput(json, members(json, "").collect(Collectors.joining("  ")));
  }

  private static Stream<String> members(JsonNode json, String prefix) {
    return json.propertyStream()
        .flatMap(
            member -> {
              String name = prefix + member.getKey();
              JsonNode value = member.getValue();
              return value.isObject()
                  ? members(value, name + ".")
                  : Stream.of(name + ": " + plain(value));
            });
  }

  private static String plain(JsonNode value) {
    return value.isString() ? KeyEscaping.show(value.stringValue()) : value.toString();
  }

  public static CommandOutput key(VarveKey key) {
    return new CommandOutput(JsonFields.of(KEY, key), KeyEscaping.writeLine(key));
  }

  public static CommandOutput entry(VarveEntry entry) {
    String key = KeyEscaping.writeLine(entry.key()) + '\t';
    return new CommandOutput(
        json(entry), key + shown(entry.value()), () -> key + oneLine(entry.value()));
  }

  /** Formats a value on one line for people. White space in JSON is removed. */
  static String oneLine(VarveValue value) {
    StructuredValue structured = StructuredValue.of(value);
    String compact = structured == null ? null : structured.compact();
    return compact == null ? shown(value) : compact;
  }

  public static ObjectNode json(VarveEntry entry) {
    return JsonFields.of(KEY, entry.key())
        .and(VALUE, entry.value())
        .and(REVISION, entry.revision());
  }

  /**
   * Creates the output for a version. On a terminal, a JSON or multi-line value is shown as its
   * changes since {@code previous}.
   */
  static CommandOutput version(KeyVersion version, @Nullable VarveValue previous) {
    JsonFields json = JsonFields.of(REVISION, version.revision()).and(VALUE, version.written());
    json.put(DELETED, version.deleted());
    String text = row(version, shown(version.written()));
    return new CommandOutput(
        attributed(json, version),
        text,
        () -> {
          StructuredValue now = StructuredValue.of(version.written());
          StructuredValue before = StructuredValue.of(previous);
          return now == null
              ? text
              : row(version, now.summary())
                  + (before == null ? now.whole('+') : now.changesSince(before));
        });
  }

  /** Returns the header of history, log and blame, whose third column is {@code subject}. */
  public static List<String> commitHeader(String subject) {
    return List.of("REVISION", "TIME", subject, "AUTHOR", "MESSAGE");
  }

  static String row(KeyVersion version, String subject) {
    return row(version.revision(), version.time(), subject, version.author(), version.message());
  }

  private static String row(
      long revision,
      Instant time,
      String subject,
      @Nullable String author,
      @Nullable String message) {
    return revision + "\t" + time + '\t' + subject + '\t' + column(author) + '\t' + column(message);
  }

  /** Creates the output for a commit in the log of a range. */
  public static CommandOutput logged(CommitSummary commit, boolean isAmongGaps) {
    List<VarveKey> keys =
        Stream.concat(commit.put().stream(), commit.deleted().stream()).sorted().toList();
    ObjectNode json =
        JsonFields.of(REVISION, commit.revision())
            .and("time", commit.time())
            .and("author", commit.author())
            .and("message", commit.message())
            .and("keys", keys)
            .and("more", commit.more())
            .and("amongGaps", isAmongGaps);
    String what =
        keys.size() == 1 && !commit.more()
            ? KeyEscaping.writeLine(keys.getFirst())
            : keys.size() + (commit.more() ? "+ keys" : " keys");

    String text = row(commit.revision(), commit.time(), what, commit.author(), commit.message());
    return new CommandOutput(json, text, () -> isAmongGaps ? text.replaceFirst("\t", "*\t") : text);
  }

  /**
   * Returns the output for each key that a commit wrote. {@code version} describes that commit, and
   * is null if the commit is no longer known.
   */
  public static Function<VarveKey, CommandOutput> blamed(
      long revision, @Nullable KeyVersion version) {
    JsonFields commit = JsonFields.of(REVISION, revision);
    String before = revision + "\t" + (version == null ? "-" : version.time()) + '\t';
    String after =
        version == null
            ? "\t-\t-"
            : '\t' + column(version.author()) + '\t' + column(version.message());
    ObjectNode json = version == null ? commit : attributed(commit, version);
    return key ->
        new CommandOutput(
            JsonFields.of(KEY, key).setAll(json), before + KeyEscaping.writeLine(key) + after);
  }

  private static ObjectNode attributed(JsonFields json, KeyVersion version) {
    return json.and("time", version.time())
        .and("author", version.author())
        .and("message", version.message());
  }

  /** Shows a text in a cell, with a dash if it is missing. */
  static String column(@Nullable String text) {
    return text == null ? "-" : KeyEscaping.show(text);
  }

  /**
   * Creates the output for a key that differs between two states. If both values have the same
   * bytes, the text also shows their content types and expiry times.
   */
  static CommandOutput difference(KeyDifference difference) {
    VarveEntry before = difference.before();
    VarveEntry after = difference.after();
    ObjectNode json =
        JsonFields.of(KEY, difference.key())
            .put("change", before == null ? "added" : after == null ? "removed" : "changed");
    boolean hasSameBytes =
        before != null
            && after != null
            && Arrays.equals(before.value().bytes(), after.value().bytes());
    List<String> lines = new ArrayList<>();
    if (before != null) {
      json.set("before", JsonFields.of(REVISION, before.revision()).and(VALUE, before.value()));
      lines.add("- " + side(before, after) + (hasSameBytes ? attributes(before.value()) : ""));
    }
    if (after != null) {
      json.set("after", JsonFields.of(REVISION, after.revision()).and(VALUE, after.value()));
      lines.add("+ " + side(after, before) + (hasSameBytes ? attributes(after.value()) : ""));
    }
    String text = String.join("\n", lines);
    return new CommandOutput(json, text, () -> hasSameBytes ? text : byStructure(difference, text));
  }

  /**
   * Shows a JSON value field by field, and a multi-line text line by line. For any other value, the
   * result is {@code plain}.
   */
  private static String byStructure(KeyDifference difference, String plain) {
    VarveEntry oldEntry = difference.before();
    VarveEntry newEntry = difference.after();
    StructuredValue before = oldEntry == null ? null : StructuredValue.of(oldEntry.value());
    StructuredValue after = newEntry == null ? null : StructuredValue.of(newEntry.value());
    String key = KeyEscaping.writeLine(difference.key());
    if (before != null && after != null) {
      return "~ " + key + after.changesSince(before);
    } else if (before == null && after == null) {
      return plain;
    }
    StringJoiner sides = new StringJoiner("\n");
    if (oldEntry != null) {
      sides.add("- " + (before == null ? entry(oldEntry).text() : key + before.whole('-')));
    }
    if (newEntry != null) {
      sides.add("+ " + (after == null ? entry(newEntry).text() : key + after.whole('+')));
    }
    return sides.toString();
  }

  /**
   * Formats one side of a difference. A Kubernetes object is shown by the strings that the other
   * side does not contain.
   */
  private static String side(VarveEntry entry, @Nullable VarveEntry other) {
    KubernetesObject own = KubernetesObject.of(entry.value().bytes());
    KubernetesObject theirs = other == null ? null : KubernetesObject.of(other.value().bytes());
    return own == null || theirs == null
        ? entry(entry).text()
        : KeyEscaping.writeLine(entry.key()) + '\t' + own.contrastedWith(theirs);
  }

  private static String attributes(VarveValue value) {
    return '\t'
        + value.declaredContentType().orElse("-")
        + '\t'
        + value.expiresAt().map(Instant::toString).orElse("-");
  }

  /** Creates the output for a commit and its {@link #difference}s. */
  public static CommandOutput shown(
      CommitInfo commit, List<CommandOutput> differences, boolean isComplete) {
    ObjectNode json =
        JsonFields.of(REVISION, commit.revision())
            .and("time", commit.time())
            .and("author", commit.author())
            .and("message", commit.message())
            .and("incomplete", !isComplete);
    String head = of(json).text();
    json.putArray("differences").addAll(differences.stream().map(CommandOutput::json).toList());
    return new CommandOutput(
        json,
        head + differences.stream().map(each -> '\n' + each.text()).collect(Collectors.joining()),
        () ->
            head
                + differences.stream()
                    .map(each -> '\n' + each.pretty().get())
                    .collect(Collectors.joining()));
  }

  public static CommandOutput reverted(RevertResult result, long olderSecrets) {
    long first = result.firstRevision();
    ObjectNode json =
        JsonFields.of(REVISION, result.revision())
            .and("commits", first == result.revision() ? null : commits(first, result.revision()))
            .and("revertedTo", result.revertedTo())
            .and("added", result.added())
            .and("changed", result.changed())
            .and("removed", result.removed())
            .and("bytes", result.bytes())
            .and("olderSecrets", unlessZero(olderSecrets))
            .and("jobsLeftAlone", result.jobsLeftAlone())
            .and("leftAlone", unlessZero(result.leftAlone()))
            .and("spared", unlessZero(result.leftOut().spared()))
            .and("partial", result.leftOut().partial())
            .and("skippedRanges", unlessZero(result.leftOut().skippedRanges()))
            .and("tooLarge", result.tooLarge());
    StringBuilder text = new StringBuilder(of(json).text());
    for (VarveKey key : result.leftOut().firstSpared()) {
      json.withArray("firstSpared").add(KeyEscaping.toJson(key.bytes()));
      text.append("\nspared key: ").append(KeyEscaping.writeLine(key));
    }
    for (VarveScan range : result.leftOut().skipped()) {
      VarveKey start = range.start();
      ObjectNode bounds = JsonFields.of("start", start).and("end", range.end());
      json.withArray("skipped").add(bounds);
      text.append("\nskipped: ")
          .append(
              start != null && range.equals(VarveScan.key(start))
                  ? KeyEscaping.writeLine(start)
                  : bounds);
    }
    return new CommandOutput(json, text.toString());
  }

  /** Returns commits in the form that {@code revert --commit} takes, or null if there are none. */
  public static @Nullable String commits(long first, long last) {
    return first == 0 ? null : first + (first == last ? "" : ".." + last);
  }

  private static @Nullable Long unlessZero(long count) {
    return count == 0 ? null : count;
  }

  public static CommandOutput commit(WatchEvent.Commit commit, Secrets secrets) {
    ObjectNode json =
        JsonFields.of(REVISION, commit.revision())
            .and("time", commit.time())
            .and("label", commit.label())
            .and("author", commit.author())
            .and("message", commit.message());
    String start = commit.revision() + "\t";
    List<String> lines = new ArrayList<>();
    for (WatchEvent.DeletedRange range : commit.deletedRanges()) {
      ObjectNode deleted = JsonFields.of("start", range.start()).and("end", range.end());
      json.withArray("deletedRanges").add(deleted);
      lines.add(start + "deleted range " + deleted);
    }
    ArrayNode changes = json.putArray("changes");
    for (WatchEvent.Change change : commit.changes()) {
      ObjectNode entry =
          JsonFields.of(KEY, change.key())
              .and(VALUE, change.written())
              .and(DELETED, change.deleted());
      boolean isHidden = !change.deleted() && secrets.hides(change.key());
      changes.add(isHidden ? Secrets.masked(entry) : entry);
      lines.add(
          start
              + KeyEscaping.writeLine(change.key())
              + '\t'
              + (isHidden ? "(secret changed)" : shown(change.written())));
    }
    for (WatchEvent.Renewal renewal : commit.renewals()) {
      json.withArray("renewals")
          .add(JsonFields.of(KEY, renewal.key()).and("expiresAt", renewal.expiresAt()));
      lines.add(start + KeyEscaping.writeLine(renewal.key()) + "\t(renewed)");
    }
    return new CommandOutput(json, String.join("\n", lines));
  }

  static String shown(@Nullable VarveValue value) {
    if (value == null) {
      return "(deleted)";
    }
    byte[] bytes = value.bytes();
    KubernetesObject object = KubernetesObject.of(bytes);
    return object == null ? KeyEscaping.show(bytes) : object.title();
  }
}
