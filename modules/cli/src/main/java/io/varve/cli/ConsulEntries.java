package io.varve.cli;

import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.io.InputStream;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/** The entries in the output of {@code consul kv export}. */
final class ConsulEntries implements EntrySource {
  private static final List<String> FIELDS = List.of("key", "flags", "value");

  private final JsonParser parser;
  private final SkippedEntries misfits;

  ConsulEntries(InputStream in, SkippedEntries misfits) {
    this.parser = JsonInput.open(in);
    this.misfits = misfits;
    JsonInput.require(
        JsonInput.skip(parser, JsonToken.START_ARRAY),
        "The input is not a JSON array. Use the output of 'consul kv export'.");
  }

  @Override
  public VarveOperation.@Nullable Put next() {
    while (!JsonInput.skip(parser, JsonToken.END_ARRAY)) {
      JsonNode kv = JsonInput.object(JsonInput.take(parser), FIELDS);
      byte[] key = VarveValue.text(JsonInput.text(kv, "key")).bytes();
      if (JsonInput.isSet(kv, "flags")) {
        misfits.changed("With flags, which are not kept", key);
      }
      var put = misfits.fitting(key, Base64.getDecoder().decode(JsonInput.text(kv, "value")));
      if (put != null) {
        return put;
      }
    }
    JsonInput.requireEnd(parser);
    return null;
  }
}
