package io.varve.client;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Reads entries from the lines of one long answer. */
final class EntryLines {
  private EntryLines() {}

  /** Returns the entries in the body. Closing the stream closes the body. */
  static Stream<VarveEntry> stream(HttpResponse<TimedBody> response) {
    String storeId = response.headers().firstValue("Varve-Store-Id").orElse("");
    return new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))
        .lines()
        .map(line -> entry(line, storeId, response.statusCode()))
        .onClose(response.body()::close);
  }

  private static VarveEntry entry(String line, String storeId, int status) {
    JsonNode node;
    Problem problem;
    try {
      node = Json.parse(line);
      problem = Json.problemInLine(node);
      if (problem == null) {
        return Json.entry(node, storeId);
      }
    } catch (JacksonException | IllegalArgumentException e) {
      throw VarveException.unexpected(status, "GET /v1/entries");
    }
    throw new VarveException(problem, Fate.of(problem), null);
  }
}
