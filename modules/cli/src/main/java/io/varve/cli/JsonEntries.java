package io.varve.cli;

import io.varve.client.VarveEntry;
import io.varve.client.VarveOperation;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/**
 * Entries as the lines of a stream of {@code GET /v1/entries}, with its end mark. An array of
 * entries is read too; its closing bracket is its end mark.
 */
final class JsonEntries implements EntrySource {
  private static final List<String> FIELDS =
      List.of("key", "value", "contentType", "expiresAt", "revision");
  private static final String DONE = "done";
  private static final String ENTRIES = "entries";

  private final JsonParser parser;
  private final boolean isArray;
  private final EndMark mark;

  JsonEntries(InputStream in, EndMark mark) {
    this.parser = JsonInput.open(in);
    this.isArray = JsonInput.skip(parser, JsonToken.START_ARRAY);
    this.mark = isArray ? new EndMark(false) : mark;
  }

  static String line(VarveEntry entry) {
    return Result.json(entry) + "\n";
  }

  static String endMark(long entries) {
    return Result.object().put(DONE, true).put(ENTRIES, entries) + "\n";
  }

  @Override
  public VarveOperation.@Nullable Put next() {
    while (isArray
        ? !JsonInput.skip(parser, JsonToken.END_ARRAY)
        : JsonInput.peek(parser) != null) {
      JsonNode line = JsonInput.take(parser);
      if (!line.has(DONE)) {
        mark.onEntry();
        return entry(JsonInput.object(line, FIELDS));
      }
      JsonNode count = JsonInput.required(JsonInput.object(line, List.of(DONE, ENTRIES)), ENTRIES);
      JsonInput.require(line.get(DONE).booleanValue(), "The export did not finish.");
      mark.onMark(count.longValue());
    }
    JsonInput.requireEnd(parser);
    mark.onEnd();
    return null;
  }

  private static VarveOperation.Put entry(JsonNode line) {
    return EntrySource.put(
        KeyEscaping.ofJson(JsonInput.required(line, "key")),
        KeyEscaping.ofJson(JsonInput.required(line, "value")),
        JsonInput.textOrNull(line, "contentType"),
        JsonInput.textOrNull(line, "expiresAt"));
  }
}
