package io.varve.web.openapi;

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
  private static final Set<String> ALWAYS =
      Set.of("Varve-Store-Id", "Varve-Revision", "Varve-Durable-Revision");

  private static final Map<String, Header> ALL =
      Map.ofEntries(
          header(
              "Varve-Store-Id",
              "The id of the store that responded.",
              text("^[0-9a-f]{16}$"),
              "3f2a9c01d4e5b678"),
          header(
              "Varve-Revision",
              "The revision that was read or written; for a refused write, the revision at"
                  + " which it was checked.",
              number(),
              913),
          header(
              "Varve-Durable-Revision",
              "The newest revision that survives a power failure.",
              number(),
              913),
          header(
              ETAG,
              "The version of the entry: the store id and the revision that wrote it. With 412,"
                  + " the version of the current entry, if there is one.",
              text("^\"[0-9a-f]{16}(-[0-9]+(-entry)?)?\"$"),
              "\"3f2a9c01d4e5b678-913\""),
          header(
              "Varve-Expires",
              "The time when the key expires; omitted if it does not.",
              text("Z$"),
              "2030-01-01T00:00:00Z"),
          header(
              "Location",
              "The path of the new resource.",
              text("^/v1/"),
              "/v1/transactions/3f2a9c01d4e5b678"),
          header(
              "Idempotency-Replayed",
              "`true` if an earlier request with the same `Idempotency-Key` got this response.",
              text("^true$"),
              "true"),
          header(
              RETRY_AFTER,
              "How long to wait before the next attempt, in seconds.",
              number().minimum(BigDecimal.ONE),
              1),
          header(
              WWW_AUTHENTICATE, "The required authentication scheme.", text("^Bearer$"), "Bearer"));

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

  /** Adds the headers of every response, and sorts all headers. */
  static void complete(ApiResponse response) {
    ALWAYS.forEach(name -> addTo(response, name));
    response.setHeaders(new TreeMap<>(response.getHeaders()));
  }

  private static Map.Entry<String, Header> header(
      String name, String description, Schema<?> schema, Object example) {
    Header header = new Header().description(description).schema(schema).example(example);
    return Map.entry(name, ALWAYS.contains(name) ? header.required(true) : header);
  }

  private static Schema<?> text(String pattern) {
    return new JsonSchema().types(Set.of("string")).pattern(pattern);
  }

  private static Schema<?> number() {
    return new JsonSchema().types(Set.of("integer")).format("int64");
  }
}
