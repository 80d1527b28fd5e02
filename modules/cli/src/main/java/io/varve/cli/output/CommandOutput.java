package io.varve.cli.output;

import io.varve.client.CommitInfo;
import io.varve.client.KeyDifference;
import io.varve.client.RevertResult;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveValue;
import io.varve.client.VarveVersion;
import io.varve.client.WatchEvent;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A result to print, in two forms.
 *
 * @param json for programs, in the form of the HTTP API
 * @param text for people; empty for nothing
 */
public record CommandOutput(JsonNode json, String text) {
  private static final String KEY = "key";
  private static final String DELETED = "deleted";
  private static final String REVISION = "revision";

  /** An object whose text has a line for each member. */
  public static CommandOutput of(JsonNode json) {
    return new CommandOutput(json, members(json, "").collect(Collectors.joining("\n")));
  }

  /** An element of a list, whose text is one line. */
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
                  : Stream.of(name + ": " + (value.isString() ? shown(value) : value));
            });
  }

  private static String shown(JsonNode text) {
    return KeyEscaping.show(text.stringValue().getBytes(StandardCharsets.UTF_8));
  }

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  public static CommandOutput key(VarveKey key) {
    return new CommandOutput(keyed(key), KeyEscaping.writeLine(key.bytes()));
  }

  public static CommandOutput entry(VarveEntry entry) {
    return new CommandOutput(
        json(entry), KeyEscaping.writeLine(entry.key().bytes()) + '\t' + shown(entry.value()));
  }

  public static ObjectNode json(VarveEntry entry) {
    return withValue(keyed(entry.key()), entry.value()).put(REVISION, entry.revision());
  }

  public static CommandOutput version(VarveVersion version) {
    ObjectNode json = object().put(REVISION, version.revision());
    withValue(json, version.written())
        .put(DELETED, version.deleted())
        .put("time", version.time().toString());
    String text = version.revision() + "\t" + version.time() + '\t' + shown(version.written());
    boolean isAttributed = version.author() != null || version.message() != null;
    return new CommandOutput(
        attributed(json, version.author(), version.message()),
        isAttributed ? text + attribution(version) : text);
  }

  /** The commit that wrote {@code version} and versions of all these keys. */
  public static CommandOutput logged(VarveVersion version, List<VarveKey> keys) {
    ObjectNode json =
        object().put(REVISION, version.revision()).put("time", version.time().toString());
    ArrayNode written = attributed(json, version.author(), version.message()).putArray("keys");
    keys.stream()
        .map(VarveKey::bytes)
        .sorted(Arrays::compareUnsigned)
        .map(KeyEscaping::toJson)
        .forEach(written::add);
    String what =
        keys.size() == 1 ? KeyEscaping.writeLine(keys.getFirst().bytes()) : keys.size() + " keys";
    return new CommandOutput(
        json, version.revision() + "\t" + version.time() + '\t' + what + attribution(version));
  }

  /** An entry with a version of the commit that wrote it; null if that is no longer known. */
  public static CommandOutput blamed(VarveEntry entry, @Nullable VarveVersion version) {
    ObjectNode json = keyed(entry.key()).put(REVISION, entry.revision());
    String text = KeyEscaping.writeLine(entry.key().bytes()) + '\t' + entry.revision();
    if (version == null) {
      return new CommandOutput(json, text);
    }
    json.put("time", version.time().toString());
    return new CommandOutput(
        attributed(json, version.author(), version.message()),
        text + '\t' + version.time() + attribution(version));
  }

  private static ObjectNode attributed(
      ObjectNode json, @Nullable String author, @Nullable String message) {
    if (author != null) {
      json.put("author", author);
    }
    return message == null ? json : json.put("message", message);
  }

  /** The columns of author and message, with a dash for one that is missing. */
  private static String attribution(VarveVersion version) {
    return '\t' + column(version.author()) + '\t' + column(version.message());
  }

  private static String column(@Nullable String text) {
    return text == null ? "-" : KeyEscaping.show(text.getBytes(StandardCharsets.UTF_8));
  }

  /** A key in two states. If its bytes are the same, the text shows content type and expiry. */
  public static CommandOutput difference(KeyDifference difference) {
    VarveEntry before = difference.before();
    VarveEntry after = difference.after();
    ObjectNode json =
        keyed(difference.key())
            .put("change", before == null ? "added" : after == null ? "removed" : "changed");
    boolean hasSameBytes =
        before != null
            && after != null
            && Arrays.equals(before.value().bytes(), after.value().bytes());
    List<String> lines = new ArrayList<>();
    if (before != null) {
      json.set("before", withValue(object().put(REVISION, before.revision()), before.value()));
      lines.add("- " + side(before, after) + (hasSameBytes ? attributes(before.value()) : ""));
    }
    if (after != null) {
      json.set("after", withValue(object().put(REVISION, after.revision()), after.value()));
      lines.add("+ " + side(after, before) + (hasSameBytes ? attributes(after.value()) : ""));
    }
    return new CommandOutput(json, String.join("\n", lines));
  }

  /** An object of Kubernetes is shown by what the other side does not have. */
  private static String side(VarveEntry entry, @Nullable VarveEntry other) {
    KubernetesObject own = KubernetesObject.of(entry.value().bytes());
    KubernetesObject theirs = other == null ? null : KubernetesObject.of(other.value().bytes());
    return own == null || theirs == null
        ? entry(entry).text()
        : KeyEscaping.writeLine(entry.key().bytes()) + '\t' + own.contrastedWith(theirs);
  }

  private static String attributes(VarveValue value) {
    return '\t'
        + value.declaredContentType().orElse("-")
        + '\t'
        + value.expiresAt().map(Instant::toString).orElse("-");
  }

  /**
   * A commit with its {@link #difference}s; {@code commit} is null if only its revision is known.
   */
  public static CommandOutput shown(
      long revision, @Nullable CommitInfo commit, List<CommandOutput> differences) {
    ObjectNode json = object().put(REVISION, revision);
    if (commit != null) {
      var _ =
          attributed(json.put("time", commit.time().toString()), commit.author(), commit.message());
    }
    String text =
        Stream.concat(Stream.of(of(json).text()), differences.stream().map(CommandOutput::text))
            .collect(Collectors.joining("\n"));
    json.putArray("differences").addAll(differences.stream().map(CommandOutput::json).toList());
    return new CommandOutput(json, text);
  }

  public static CommandOutput reverted(RevertResult result) {
    ObjectNode json =
        object()
            .put(REVISION, result.revision())
            .put("revertedTo", result.revertedTo())
            .put("added", result.added())
            .put("changed", result.changed())
            .put("removed", result.removed())
            .put("bytes", result.bytes());
    if (result.leftAlone() > 0) {
      json.put("leftAlone", result.leftAlone());
    }
    return of(result.tooLarge() ? json.put("tooLarge", true) : json);
  }

  public static CommandOutput commit(WatchEvent.Commit commit) {
    ObjectNode json =
        object().put(REVISION, commit.revision()).put("time", commit.time().toString());
    if (commit.label() != null) {
      json.put("label", commit.label());
    }
    var _ = attributed(json, commit.author(), commit.message());
    String start = commit.revision() + "\t";
    List<String> lines = new ArrayList<>();
    for (WatchEvent.DeletedRange range : commit.deletedRanges()) {
      ObjectNode deleted = json.withArray("deletedRanges").addObject();
      setKey(deleted, "start", range.start());
      setKey(deleted, "end", range.end());
      lines.add(start + "deleted range " + deleted);
    }
    ArrayNode changes = json.putArray("changes");
    for (WatchEvent.Change change : commit.changes()) {
      ObjectNode entry = withValue(keyed(change.key()), change.written());
      changes.add(change.deleted() ? entry.put(DELETED, true) : entry);
      lines.add(
          start + KeyEscaping.writeLine(change.key().bytes()) + '\t' + shown(change.written()));
    }
    for (WatchEvent.Renewal renewal : commit.renewals()) {
      ObjectNode entry = keyed(renewal.key());
      Instant until = renewal.expiresAt();
      json.withArray("renewals")
          .add(until == null ? entry : entry.put("expiresAt", until.toString()));
      lines.add(start + KeyEscaping.writeLine(renewal.key().bytes()) + "\t(renewed)");
    }
    return new CommandOutput(json, String.join("\n", lines));
  }

  private static ObjectNode keyed(VarveKey key) {
    ObjectNode json = object();
    setKey(json, KEY, key);
    return json;
  }

  private static void setKey(ObjectNode json, String name, @Nullable VarveKey key) {
    if (key != null) {
      json.set(name, KeyEscaping.toJson(key.bytes()));
    }
  }

  private static ObjectNode withValue(ObjectNode json, @Nullable VarveValue value) {
    if (value != null) {
      json.set("value", KeyEscaping.toJson(value.bytes()));
      value.declaredContentType().ifPresent(type -> json.put("contentType", type));
      value.expiresAt().ifPresent(time -> json.put("expiresAt", time.toString()));
    }
    return json;
  }

  private static String shown(@Nullable VarveValue value) {
    if (value == null) {
      return "(deleted)";
    }
    byte[] bytes = value.bytes();
    KubernetesObject object = KubernetesObject.of(bytes);
    return object == null ? KeyEscaping.show(bytes) : object.title();
  }
}
