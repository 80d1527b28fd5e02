package io.varve.cli.formats;

import java.io.Reader;
import java.io.StringReader;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the JSON of a file value by value, as strictly as the server does. A field that is unknown,
 * repeated, missing or of the wrong type causes an exception.
 */
public final class StrictJsonReader {
  /**
   * The mapper for imports. It accepts strings of any length, because the server decides how large
   * a value may be.
   */
  private static final JsonMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
                  .build())
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  private StrictJsonReader() {}

  /** Throws unless a text is one JSON value without duplicate members. */
  public static void requireValid(String json) {
    try (JsonParser parser = open(new StringReader(json))) {
      parser.skipChildren().clearCurrentToken();
      requireEnd(parser);
    }
  }

  /** Returns the cause and the place of a failure. The parser's own message may quote a value. */
  public static String reason(JacksonException failure) {
    String cause =
        switch (failure) {
          case UnexpectedEndOfInputException _ -> "it ends too early";
          case StreamReadException e when e.getOriginalMessage().startsWith("Duplicate") ->
              "it has a duplicate member";
          case StreamReadException _ -> "it is not valid JSON";
          default -> "a field has the wrong type or size";
        };
    TokenStreamLocation place = failure.getLocation();
    return place == null || place.getLineNr() < 1
        ? cause + '.'
        : cause + " at line " + place.getLineNr() + ", column " + place.getColumnNr() + '.';
  }

  /** Returns a parser at the first token of {@code in}. */
  static JsonParser open(Reader in) {
    return open(MAPPER.reader(), in);
  }

  /** Opens a parser for a caller that finds duplicate fields itself, which is faster. */
  static JsonParser openWithDuplicates(Reader in) {
    return open(MAPPER.reader().without(StreamReadFeature.STRICT_DUPLICATE_DETECTION), in);
  }

  private static JsonParser open(ObjectReader reader, Reader in) {
    JsonParser parser = reader.createParser(in);
    parser.nextToken();
    return parser;
  }

  /** Reads the value that begins at the next token. */
  static JsonNode take(JsonParser parser) {
    JsonNode value = MAPPER.readTree(parser);
    // The next token is read by the next call, so that its errors name the next entry.
    parser.clearCurrentToken();
    return value;
  }

  /** Returns the next token without consuming it, or null at the end of the input. */
  static @Nullable JsonToken peek(JsonParser parser) {
    return parser.hasCurrentToken() ? parser.currentToken() : parser.nextToken();
  }

  /** Takes the next token if it is {@code token}, and returns whether it was. */
  static boolean skip(JsonParser parser, JsonToken token) {
    boolean isNext = peek(parser) == token;
    if (isNext) {
      parser.clearCurrentToken();
    }
    return isNext;
  }

  static void requireEnd(JsonParser parser) {
    require(peek(parser) == null, "The input continues after the end of its JSON.");
  }

  /** Returns {@code json} if it is an object with no other fields than {@code known}. */
  static JsonNode object(JsonNode json, List<String> known) {
    require(json.isObject(), "Expected a JSON object.");
    json.propertyNames().forEach(name -> requireKnown(name, known));
    return json;
  }

  static void requireKnown(String name, List<String> known) {
    if (!known.contains(name)) {
      throw new IllegalArgumentException(
          "The field " + name + " is unknown; valid fields are " + String.join(", ", known) + '.');
    }
  }

  /** Returns a field that must be a string. */
  static String text(JsonNode object, String name) {
    require(object.hasNonNull(name), "The field " + name + " is missing.");
    require(object.get(name).isString(), "The field " + name + " must be a string.");
    return object.get(name).stringValue();
  }

  static @Nullable String textOrNull(JsonNode object, String name) {
    return object.hasNonNull(name) ? text(object, name) : null;
  }

  /**
   * Returns whether a numeric field is present and is not 0. The field may be a string, or may
   * exceed the range of a long.
   */
  static boolean isSet(JsonNode object, String name) {
    return object.hasNonNull(name) && !object.get(name).asString().equals("0");
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
