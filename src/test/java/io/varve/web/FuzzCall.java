package io.varve.web;

import io.varve.web.FuzzRequests.FuzzRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A call of the OpenAPI document, from which requests are made: of its examples, and of odd values.
 *
 * @param operation its part of the document
 */
public record FuzzCall(String method, String path, JsonNode operation) {
  private static final JsonNode DOCUMENT = JsonMapper.shared().readTree(Contract.document());
  private static final String JSON = "application/json";
  private static final int MAX_DEPTH = 8;

  /** All calls of the document. */
  public static List<FuzzCall> all() {
    List<FuzzCall> all = new ArrayList<>();
    DOCUMENT
        .get("paths")
        .forEachEntry(
            (path, methods) ->
                methods.forEachEntry(
                    (method, operation) ->
                        all.add(new FuzzCall(method.toUpperCase(Locale.ROOT), path, operation))));
    return all;
  }

  /** Makes a request. Parameters and fields in {@code known} have that value as their example. */
  public FuzzRequest request(Random random, Map<String, String> known) {
    String target = path;
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    StringBuilder headers = new StringBuilder("Host: localhost\r\n");
    JsonNode parameters = operation.path("parameters");
    for (JsonNode parameter : parameters) {
      if (parameter.path("required").asBoolean(false)
          || random.nextInt(parameters.size() + 2) < 2) {
        String name = parameter.get("name").asString();
        String example = known.getOrDefault(name, parameter.path("example").asString("true"));
        switch (parameter.get("in").asString()) {
          case "path" ->
              target =
                  target.replace(
                      "{" + name + "}", value(random, example, FuzzWords.PARAMETER_VALUES));
          case "query" ->
              query.add(
                  name
                      + "="
                      + value(random, example.replace(" ", "%20"), FuzzWords.PARAMETER_VALUES));
          default ->
              headers.append(
                  name + ": " + value(random, example, FuzzWords.HEADER_VALUES) + "\r\n");
        }
      }
    }
    String text = method + " " + target + query + " HTTP/1.1\r\n" + headers + body(random, known);
    return new FuzzRequest(method, text.getBytes(StandardCharsets.ISO_8859_1), true, true);
  }

  private static String value(Random random, String example, List<String> odd) {
    return random.nextInt(3) > 0 ? example : odd.get(random.nextInt(odd.size()));
  }

  /** Returns the headers of the body, the empty line, and the body. */
  private String body(Random random, Map<String, String> known) {
    JsonNode content = operation.path("requestBody").path("content");
    if (content.isEmpty()) {
      return "\r\n";
    }
    boolean isJson = content.has(JSON);
    byte[] body =
        new FuzzBodies(random)
            .of(
                isJson
                    ? List.of(example(content.get(JSON).get("schema"), random, known, 0))
                    : FuzzBodies.BULK);
    return "Content-Type: %s\r\nContent-Length: %s\r\n\r\n%s"
        .formatted(
            isJson ? JSON : content.propertyNames().iterator().next(),
            body.length,
            new String(body, StandardCharsets.ISO_8859_1));
  }

  /** Returns JSON of a schema, with its required fields, one other field, and seldom more. */
  private static String example(
      JsonNode schema, Random random, Map<String, String> known, int depth) {
    if (schema.has("example") || depth > MAX_DEPTH) {
      return String.valueOf(schema.get("example"));
    }
    if (schema.has("$ref")) {
      return example(DOCUMENT.at(schema.get("$ref").asString().substring(1)), random, known, depth);
    }
    if (schema.has("items")) {
      return "[" + example(schema.get("items"), random, known, depth + 1) + "]";
    }
    if (schema.has("oneOf")) {
      JsonNode forms = schema.get("oneOf");
      return example(forms.get(random.nextInt(forms.size())), random, known, depth + 1);
    }
    List<String> names = List.copyOf(schema.path("properties").propertyNames());
    String chosen = names.isEmpty() ? "" : names.get(random.nextInt(names.size()));
    List<String> required = schema.path("required").valueStream().map(JsonNode::asString).toList();
    StringJoiner fields = new StringJoiner(",", "{", "}");
    for (String name : names) {
      if (known.containsKey(name)) {
        boolean isNumber = schema.get("properties").get(name).path("example").isNumber();
        fields.add((isNumber ? "\"%s\":%s" : "\"%s\":\"%s\"").formatted(name, known.get(name)));
      } else if (name.equals(chosen)
          || required.contains(name)
          || random.nextInt(names.size() + 1) == 0) {
        fields.add(
            "\""
                + name
                + "\":"
                + example(schema.get("properties").get(name), random, known, depth + 1));
      }
    }
    return fields.toString();
  }

  @Override
  public String toString() {
    return method + " " + path;
  }
}
