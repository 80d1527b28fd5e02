package io.varve.cli.release;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.Secrets;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import io.varve.client.admin.NodeLimits;
import io.varve.client.history.KeyDifference;
import io.varve.client.history.KeyVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Gatherers;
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

  /** The heap that the server needs for each write of a large commit, besides its key and value. */
  private static final int OVERHEAD_BYTES = 48;

  /** Up to this number of writes, only their bytes count. */
  private static final int FEW_WRITES = 10_000;

  private static final int CONCURRENT_LOOKUPS = 8;

  /** The way out if a plan exceeds a transaction. */
  private static final String TOO_LARGE =
      "Nothing was written. Apply each subdirectory to its own prefix, raise"
          + " varve.transaction.max-bytes, or use varve import, which is not atomic.";

  /** Makes a plan. Throws as soon as it is known not to fit into one commit. */
  public static Plan of(
      SortedMap<VarveKey, Path> files,
      Stream<VarveEntry> stored,
      long revision,
      DocumentSyntax.CheckOption syntax,
      NodeLimits limits)
      throws IOException {
    SortedMap<VarveKey, KeyDifference> all = new TreeMap<>();
    stored.forEach(entry -> all.put(entry.key(), new KeyDifference(entry.key(), entry, null)));
    long valueBytes = 0;
    for (Map.Entry<VarveKey, Path> file : files.entrySet()) {
      VarveKey key = file.getKey();
      KeyDifference removed = all.remove(key);
      VarveEntry before = removed == null ? null : removed.before();
      if (Files.size(file.getValue()) > limits.valueBytes() || key.length() > limits.keyBytes()) {
        throw CommandException.usage(
            "Nothing was written: %s exceeds the limit of %s bytes for a value, or of %s bytes for a key."
                .formatted(file.getValue(), limits.valueBytes(), limits.keyBytes()));
      }
      byte[] saved = Files.readAllBytes(file.getValue());
      byte[] bytes = syntax.withoutMark(saved);
      byte[] old = before == null ? null : before.value().bytes();
      if (!Arrays.equals(old, saved) && !Arrays.equals(old, bytes)) {
        VarveValue value = valueOf(bytes, key, before);
        syntax.check(file.getValue().toString(), value);
        all.put(key, new KeyDifference(key, before, new VarveEntry(key, value, 0, "")));
        valueBytes += bytes.length + value.declaredContentType().orElse("").length();
        requireFit(0, valueBytes, limits);
      }
    }
    requireFit(
        all.size(), valueBytes + all.keySet().stream().mapToLong(VarveKey::length).sum(), limits);
    return new Plan(revision, List.copyOf(all.values()));
  }

  /** The condition of the commit takes one operation. */
  private static void requireFit(long writes, long bytes, NodeLimits limits) {
    long maxBytes = limits.transactionBytes();
    if (writes >= limits.transactionOperations()) {
      throw CommandException.usage(
          "The plan has %s writes, but varve.transaction.max-operations allows %s. %s"
              .formatted(writes, limits.transactionOperations() - 1, TOO_LARGE));
    } else if (bytes > maxBytes
        || (writes > FEW_WRITES && bytes + OVERHEAD_BYTES * writes > maxBytes * 4 / 3)) {
      throw CommandException.usage(
          "The plan does not fit into the %s bytes of one commit. %s"
              .formatted(maxBytes, TOO_LARGE));
    }
  }

  private static VarveValue valueOf(byte[] bytes, VarveKey key, @Nullable VarveEntry before) {
    DocumentSyntax kind = DocumentSyntax.of(key.toString(), "");
    String type = kind == null ? null : "application/" + kind.name().toLowerCase(Locale.ROOT);
    return before == null
        ? VarveValue.of(bytes, type)
        : VarveValue.of(bytes, before.value().declaredContentType().orElse(type))
            .expiringAt(before.value().expiresAt().orElse(null));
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
    Iterator<Optional<KeyVersion>> origins =
        differences.stream()
            .gather(
                Gatherers.mapConcurrent(
                    CONCURRENT_LOOKUPS,
                    each -> Optional.ofNullable(origin(client, each.key(), revision + 1))))
            .iterator();
    for (KeyDifference difference : differences) {
      CommandOutput shown = secrets.difference(difference);
      listed.add(shown.json());
      text.add(shown.pretty().get());
      KeyVersion last = origins.next().orElse(null);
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
