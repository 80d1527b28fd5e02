package io.varve.cli.formats;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.KeyEscaping;
import io.varve.cli.output.Plurals;
import io.varve.client.VarveOperation;
import java.io.Reader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The entries in the output of {@code etcdctl get --prefix -w json}. */
public final class EtcdDumpReader implements EntrySource, EtcdSource {
  private static final String KVS = "kvs";
  private static final List<String> DUMP_FIELDS = List.of("header", KVS, "more", "count");
  private static final List<String> FIELDS =
      List.of("key", "value", "lease", "version", "create_revision", "mod_revision");
  private static final String REMEDY = " Use the output of: etcdctl get --prefix '' -w json";

  /**
   * The TTL that leases get, because a dump contains no TTLs. One hour is the longest TTL that
   * Kubernetes uses by default, for its events.
   */
  private static final Duration ASSUMED_TTL = Duration.ofHours(1);

  private final JsonParser parser;
  private final SkippedEntries skipped;

  /**
   * The fields of the dump other than its entries. These fields may come before or after the
   * entries.
   */
  private final ObjectNode summary = new JsonFields();

  /**
   * The entries that were read but not yet returned. Entries are held back until an entry with a
   * value is found, so that a keys-only dump writes nothing.
   */
  private final Queue<JsonNode> read = new ArrayDeque<>();

  private boolean isInEntries;
  private long entries;
  private boolean hasValues;

  public EtcdDumpReader(Reader in, SkippedEntries skipped) {
    this.parser = StrictJsonReader.open(in);
    this.skipped = skipped;
    this.hasValues = skipped.takesEmptyDumps();
    require(
        StrictJsonReader.skip(parser, JsonToken.START_OBJECT), "The input is not a JSON object.");
    isInEntries = readSummary();
  }

  /** Reads fields up to the entries or the end of the dump, and returns whether entries follow. */
  private boolean readSummary() {
    while (!StrictJsonReader.skip(parser, JsonToken.END_OBJECT)) {
      String name = parser.currentName();
      StrictJsonReader.requireKnown(name, DUMP_FIELDS);
      parser.nextToken();
      if (name.equals(KVS)) {
        require(
            StrictJsonReader.skip(parser, JsonToken.START_ARRAY), "The field kvs is not an array.");
        return true;
      }
      summary.set(name, StrictJsonReader.take(parser));
    }
    return false;
  }

  @Override
  public VarveOperation.@Nullable Put next() {
    for (JsonNode kv = poll(); kv != null; kv = poll()) {
      byte[] key = decode(kv, "key");
      if (StrictJsonReader.isSet(kv, "lease")) {
        skipped.changed(
            "With a lease, which the file does not describe, so they do not expire", key);
      }
      VarveOperation.Put put = skipped.putOrSkip(key, decode(kv, "value"));
      if (put != null) {
        return put;
      }
    }
    return null;
  }

  @Override
  public @Nullable JsonNode nextEntry() {
    JsonNode kv = poll();
    if (kv != null && StrictJsonReader.isSet(kv, "lease")) {
      skipped.changed(
          "With a lease, which the file does not describe, so its TTL is one hour",
          decode(kv, "key"));
    }
    return kv;
  }

  @Override
  public long revision() {
    long revision = summary.path("header").path("revision").asLong(0);
    require(revision > 0, "The dump does not begin with a header that has its revision.");
    return revision;
  }

  @Override
  public Map<String, Long> leases(Set<String> used) {
    return used.stream().collect(Collectors.toMap(id -> id, _ -> ASSUMED_TTL.toSeconds()));
  }

  @Override
  public End end() {
    return new End(revision(), false);
  }

  private @Nullable JsonNode poll() {
    while (isInEntries && (read.isEmpty() || !hasValues)) {
      if (StrictJsonReader.skip(parser, JsonToken.END_ARRAY)) {
        isInEntries = readSummary();
      } else {
        JsonNode kv = StrictJsonReader.object(StrictJsonReader.take(parser), FIELDS);
        var _ = StrictJsonReader.text(kv, "key");
        entries++;
        hasValues |= kv.hasNonNull("value");
        read.add(kv);
      }
    }
    if (!isInEntries) {
      requireComplete();
    }
    return read.poll();
  }

  private static byte[] decode(JsonNode kv, String field) {
    String text = StrictJsonReader.textOrNull(kv, field); // etcd omits an empty value
    return KeyEscaping.decodeBase64(text == null ? "" : text);
  }

  private void requireComplete() {
    StrictJsonReader.requireEnd(parser);
    require(entries > 0 || !summary.isEmpty(), "The input is not a dump of etcd.");
    long count = summary.has("count") ? summary.get("count").asLong() : entries;
    require(count == entries, "The dump has " + entries + " of " + Plurals.keys(count) + ".");
    require(
        !summary.has("more") || !summary.get("more").booleanValue(),
        "The dump ends after " + Plurals.keys(entries) + ", and says that there are more.");
    require(
        hasValues || entries <= 1,
        "The dump has no values, as with --keys-only. If its values are really all empty, add"
            + " --empty-values.");
  }

  private static void require(boolean holds, String fact) {
    if (!holds) {
      throw CommandException.usage(fact + REMEDY);
    }
  }
}
