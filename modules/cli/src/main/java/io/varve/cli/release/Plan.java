package io.varve.cli.release;

import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.Secrets;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import io.varve.client.history.KeyDifference;
import io.varve.client.history.KeyVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The writes that make a prefix equal to a directory. Only bytes are compared, and a changed key
 * keeps its content type and its expiry.
 *
 * @param revision the revision at which the prefix was read
 */
public record Plan(long revision, List<KeyDifference> differences) {
  /**
   * Begins the message of each commit of {@code apply}. Any other commit counts as an edit by hand.
   */
  public static final String MARK = "Apply: ";

  public static Plan of(
      SortedMap<VarveKey, Path> files,
      Stream<VarveEntry> stored,
      long revision,
      DocumentSyntax.CheckOption syntax)
      throws IOException {
    SortedMap<VarveKey, KeyDifference> all = new TreeMap<>();
    stored.forEach(entry -> all.put(entry.key(), new KeyDifference(entry.key(), entry, null)));
    for (Map.Entry<VarveKey, Path> file : files.entrySet()) {
      VarveKey key = file.getKey();
      KeyDifference removed = all.remove(key);
      VarveEntry before = removed == null ? null : removed.before();
      byte[] bytes = Files.readAllBytes(file.getValue());
      if (before == null || !Arrays.equals(before.value().bytes(), bytes)) {
        VarveValue value = valueOf(bytes, key, before);
        syntax.check(file.getValue().toString(), value);
        all.put(key, new KeyDifference(key, before, new VarveEntry(key, value, 0, "")));
      }
    }
    return new Plan(revision, List.copyOf(all.values()));
  }

  private static VarveValue valueOf(byte[] bytes, VarveKey key, @Nullable VarveEntry before) {
    VarveValue plain = VarveValue.of(bytes);
    Optional<VarveValue> old = Optional.ofNullable(before).map(VarveEntry::value);
    VarveValue typed =
        old.flatMap(VarveValue::declaredContentType)
            .or(
                () ->
                    Optional.ofNullable(DocumentSyntax.of(key.toString(), ""))
                        .map(kind -> "application/" + kind.name().toLowerCase(Locale.ROOT)))
            .map(plain::as)
            .orElse(plain);
    return old.flatMap(VarveValue::expiresAt).map(typed::expiringAt).orElse(typed);
  }

  public List<VarveOperation> operations() {
    return differences.stream()
        .<VarveOperation>map(
            each ->
                each.after() == null
                    ? new VarveOperation.Delete(each.key())
                    : new VarveOperation.Put(each.key(), each.after().value()))
        .toList();
  }

  /**
   * Returns the version that gave a key its state before a revision, or null. A change that has
   * taken itself back is skipped together with its revert.
   */
  private static @Nullable KeyVersion origin(VarveClient client, VarveKey key, long before) {
    List<KeyVersion> versions = client.history(key, 1, before).versions();
    if (versions.isEmpty()) {
      return null;
    }
    KeyVersion last = versions.getFirst();
    Optional<Long> reverted =
        Rollout.revertedBy(last.message()).filter(revision -> revision < last.revision());
    return reverted.isPresent() ? origin(client, key, reverted.get()) : last;
  }

  /** Shows each difference, and who has last written its key if {@code apply} has not. */
  public CommandOutput show(VarveClient client, Secrets secrets) {
    ObjectNode json = JsonFields.of("plannedAt", revision);
    ArrayNode listed = json.putArray("differences");
    var text = new StringJoiner("\n");
    for (KeyDifference difference : differences) {
      CommandOutput shown = secrets.difference(difference);
      listed.add(shown.json());
      text.add(shown.pretty().get());
      KeyVersion last = origin(client, difference.key(), revision + 1);
      if (last != null && (last.message() == null || !last.message().startsWith(MARK))) {
        ((ObjectNode) shown.json())
            .putObject("changedOutsideApply")
            .put("revision", last.revision())
            .put("time", last.time().toString())
            .put("author", last.author())
            .put("message", last.message());
        text.add(
            "  ! changed outside apply: %s, revision %s, %s%s"
                .formatted(
                    Objects.requireNonNullElse(last.author(), "anonymous"),
                    last.revision(),
                    last.time(),
                    last.message() == null ? "" : ": " + last.message()));
      }
    }
    long added = differences.stream().filter(each -> each.before() == null).count();
    long removed = differences.stream().filter(each -> each.after() == null).count();
    text.add(
        differences.isEmpty()
            ? "No changes at revision " + revision + "."
            : "Plan at revision %s: %s to add, %s to change, %s to remove."
                .formatted(revision, added, differences.size() - added - removed, removed));
    return new CommandOutput(json, text.toString());
  }
}
