package io.varve.cli.formats;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.client.VarveOperation;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The entries in the output of {@code etcdctl get --prefix -w json}. */
final class EtcdDumpReader implements EntrySource {
  private static final String KVS = "kvs";
  private static final List<String> DUMP_FIELDS = List.of("header", KVS, "more", "count");
  private static final List<String> FIELDS =
      List.of("key", "value", "lease", "version", "create_revision", "mod_revision");
  private static final String REMEDY = " Use the output of: etcdctl get --prefix '' -w json";

  private final JsonParser parser;
  private final SkippedEntries skipped;

  /** The fields of the dump besides its entries. They may come before or after them. */
  private final ObjectNode summary = CommandOutput.object();

  /** Entries are held back until one has a value, so that a dump of keys alone writes nothing. */
  private final Queue<VarveOperation.Put> read = new ArrayDeque<>();

  private boolean isInEntries;
  private long entries;
  private boolean hasValues;

  EtcdDumpReader(InputStream in, SkippedEntries skipped) {
    this.parser = StrictJsonReader.open(in);
    this.skipped = skipped;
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
    while (isInEntries && (read.isEmpty() || !hasValues)) {
      if (StrictJsonReader.skip(parser, JsonToken.END_ARRAY)) {
        isInEntries = readSummary();
      } else {
        var put = entry(StrictJsonReader.object(StrictJsonReader.take(parser), FIELDS));
        if (put != null) {
          read.add(put);
        }
      }
    }
    if (!isInEntries) {
      requireComplete();
    }
    return read.poll();
  }

  private VarveOperation.@Nullable Put entry(JsonNode kv) {
    byte[] key = Base64.getDecoder().decode(StrictJsonReader.text(kv, "key"));
    String value = StrictJsonReader.textOrNull(kv, "value"); // etcd omits an empty one
    entries++;
    hasValues |= value != null;
    if (StrictJsonReader.isSet(kv, "lease")) {
      skipped.changed("With a lease, which the file does not describe, so they do not expire", key);
    }
    return skipped.putOrSkip(key, Base64.getDecoder().decode(value == null ? "" : value));
  }

  private void requireComplete() {
    StrictJsonReader.requireEnd(parser);
    require(entries > 0 || !summary.isEmpty(), "The input is not a dump of etcd.");
    long count = summary.has("count") ? summary.get("count").asLong() : entries;
    require(count == entries, "The dump has " + entries + " of " + count + " keys.");
    require(
        !summary.has("more") || !summary.get("more").booleanValue(),
        "The dump ends after " + entries + " keys, and says that there are more.");
    require(hasValues || entries <= 1, "The dump has no values, as with --keys-only.");
  }

  private static void require(boolean holds, String fact) {
    if (!holds) {
      throw new CommandException(ExitCode.USAGE, fact + REMEDY);
    }
  }
}
