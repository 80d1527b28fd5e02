package io.varve.web.openapi;

import static java.util.Map.entry;

import io.swagger.v3.oas.models.headers.Header;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.responses.ApiResponse;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The response headers that the OpenAPI document describes. */
final class CommonHeaders {
  static final String ETAG = "ETag";
  static final String RETRY_AFTER = "Retry-After";
  static final String WWW_AUTHENTICATE = "WWW-Authenticate";

  /** The headers of every response. */
  static final Set<String> ALWAYS =
      Set.of("Varve-Store-Id", "Varve-Revision", "Varve-Durable-Revision");

  private static final Map<String, Header> ALL =
      Map.ofEntries(
          entry(
              "Varve-Store-Id",
              always(
                  "The id of the store that responded.",
                  text("^[0-9a-f]{16}$"),
                  "3f2a9c01d4e5b678")),
          entry(
              "Varve-Revision",
              always(
                  "The revision that was read or written; for a refused write, the revision at"
                      + " which it was checked.",
                  number(),
                  913)),
          entry(
              "Varve-Durable-Revision",
              always("The newest revision that survives a power failure.", number(), 913)),
          entry(
              ETAG,
              header(
                  "The version of the entry: the store id and the revision that wrote it. With 412,"
                      + " the version of the current entry, if there is one.",
                  text("^\"[0-9a-f]{16}(-[0-9]+(-entry)?)?\"$"),
                  "\"3f2a9c01d4e5b678-913\"")),
          entry(
              "Varve-Expires",
              header(
                  "The time when the key expires; omitted if it does not.",
                  text("Z$"),
                  "2030-01-01T00:00:00Z")),
          entry(
              "Location",
              header(
                  "The path of the new resource.",
                  text("^/v1/"),
                  "/v1/transactions/3f2a9c01d4e5b678")),
          entry(
              "Idempotency-Replayed",
              header(
                  "`true` if an earlier request with the same `Idempotency-Key` got this response.",
                  text("^true$"),
                  "true")),
          entry(
              RETRY_AFTER,
              header(
                  "How long to wait before the next attempt, in seconds.",
                  number().minimum(BigDecimal.ONE),
                  1)),
          entry(
              WWW_AUTHENTICATE,
              header("The required authentication scheme.", text("^Bearer$"), "Bearer")));

  private CommonHeaders() {}

  /** Returns all headers by name, for the components of a document. */
  static Map<String, Header> components() {
    return new TreeMap<>(ALL);
  }

  /** Adds a reference to the header of this name to a response. */
  static void addTo(ApiResponse response, String name) {
    if (!ALL.containsKey(name)) {
      throw new IllegalArgumentException(
          "The OpenAPI document defines no header " + name + ". Add it to CommonHeaders.");
    }
    response.addHeaderObject(name, new Header().$ref("#/components/headers/" + name));
  }

  private static Header always(String description, Schema<?> schema, Object example) {
    return header(description, schema, example).required(true);
  }

  private static Header header(String description, Schema<?> schema, Object example) {
    return new Header().description(description).schema(schema).example(example);
  }

  private static Schema<?> text(String pattern) {
    return new JsonSchema().types(Set.of("string")).pattern(pattern);
  }

  private static Schema<?> number() {
    return new JsonSchema().types(Set.of("integer")).format("int64");
  }
}
