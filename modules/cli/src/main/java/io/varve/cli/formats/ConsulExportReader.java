package io.varve.cli.formats;

import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.io.Reader;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/** The entries in the output of {@code consul kv export}. */
final class ConsulExportReader implements EntrySource {
  private static final List<String> FIELDS =
      List.of("key", "flags", "value", "namespace", "partition");

  /** The flags with which Consul marks the keys of a lock and of a semaphore. */
  private static final List<String> SESSION_FLAGS =
      List.of(
          Long.toUnsignedString(0x2ddccbc058a50c18L), Long.toUnsignedString(0xe0f69a2baa414de0L));

  private final JsonParser parser;
  private final SkippedEntries skipped;
  private final Set<List<String>> namespaces = new HashSet<>();

  ConsulExportReader(Reader in, SkippedEntries skipped) {
    this.parser = StrictJsonReader.open(in);
    this.skipped = skipped;
    StrictJsonReader.require(
        StrictJsonReader.skip(parser, JsonToken.START_ARRAY),
        "The input is not a JSON array. Use the output of 'consul kv export'.");
    skipped.note(
        "Consul's export has no sessions. A key that a session would have deleted never expires.");
  }

  @Override
  public VarveOperation.@Nullable Put next() {
    while (!StrictJsonReader.skip(parser, JsonToken.END_ARRAY)) {
      JsonNode kv = StrictJsonReader.object(StrictJsonReader.take(parser), FIELDS);
      byte[] key = VarveValue.text(StrictJsonReader.text(kv, "key")).bytes();
      namespaces.add(List.of(scope(kv, "partition"), scope(kv, "namespace")));
      StrictJsonReader.require(
          namespaces.size() == 1,
          "it is of a second namespace or partition, whose keys could overwrite those of the"
              + " first. Export one at a time.");
      if (SESSION_FLAGS.contains(kv.path("flags").asString(""))) {
        skipped.changed(
            "Of a lock or a semaphore, whose session is gone, so they never expire", key);
      } else if (StrictJsonReader.isSet(kv, "flags")) {
        skipped.changed("With flags, which are dropped", key);
      }
      var put =
          skipped.putOrSkip(key, KeyEscaping.decodeBase64(StrictJsonReader.text(kv, "value")));
      if (put != null) {
        return put;
      }
    }
    StrictJsonReader.requireEnd(parser);
    return null;
  }

  private static String scope(JsonNode kv, String field) {
    return Objects.requireNonNullElse(StrictJsonReader.textOrNull(kv, field), "default");
  }
}
