package io.varve.cli.formats;

import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveEntry;
import io.varve.client.VarveOperation;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;

/**
 * Reads and writes entries in the line format of {@code GET /v1/entries}, including the end mark. A
 * JSON array of entries can be read too, in which case the closing bracket serves as the end mark.
 */
final class JsonEntries implements EntrySource {
  private static final List<String> FIELDS =
      List.of("key", "value", "contentType", "expiresAt", "revision");
  private static final String DONE = "done";
  private static final String ENTRIES = "entries";

  private final JsonParser parser;
  private final boolean isArray;
  private final EndMarkValidator mark;

  JsonEntries(InputStream in, EndMarkValidator mark) {
    this.parser = StrictJsonReader.open(in);
    this.isArray = StrictJsonReader.skip(parser, JsonToken.START_ARRAY);
    this.mark = isArray ? new EndMarkValidator(false) : mark;
  }

  static String line(VarveEntry entry) {
    return CommandOutput.json(entry) + "\n";
  }

  static String endMark(long entries) {
    return JsonFields.of(DONE, true).and(ENTRIES, entries) + "\n";
  }

  @Override
  public VarveOperation.@Nullable Put next() {
    while (isArray
        ? !StrictJsonReader.skip(parser, JsonToken.END_ARRAY)
        : StrictJsonReader.peek(parser) != null) {
      JsonNode line = StrictJsonReader.take(parser);
      if (!line.has(DONE)) {
        mark.onEntry();
        return entry(StrictJsonReader.object(line, FIELDS));
      }
      JsonNode count =
          StrictJsonReader.required(StrictJsonReader.object(line, List.of(DONE, ENTRIES)), ENTRIES);
      StrictJsonReader.require(
          line.get(DONE).booleanValue(), "The export did not finish. Export again.");
      mark.onMark(count.longValue());
    }
    StrictJsonReader.requireEnd(parser);
    mark.onEnd();
    return null;
  }

  private static VarveOperation.Put entry(JsonNode line) {
    return EntrySource.put(
        KeyEscaping.ofJson(StrictJsonReader.required(line, "key")),
        KeyEscaping.ofJson(StrictJsonReader.required(line, "value")),
        StrictJsonReader.textOrNull(line, "contentType"),
        StrictJsonReader.textOrNull(line, "expiresAt"));
  }
}
