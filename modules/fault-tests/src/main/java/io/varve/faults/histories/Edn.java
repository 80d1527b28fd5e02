package io.varve.faults.histories;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The part of EDN that histories use: maps, vectors, integers, keywords and {@code nil}. */
final class Edn {
  static final Word NIL = new Word("nil");

  private static final Pattern TOKEN = Pattern.compile("[\\[\\]{}]|[^\\s,\\[\\]{}]+");
  private static final Pattern WORD = Pattern.compile("nil|:[A-Za-z][\\w-]*");

  /** A keyword with its colon, or {@code nil}. */
  record Word(String text) {
    @Override
    public String toString() {
      return text;
    }
  }

  private Edn() {}

  static Word keyword(String name) {
    return new Word(":" + name);
  }

  /** Returns the name of a constant in the spelling of keywords, such as {@code one-shot}. */
  static String name(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns a map of keywords, given as their names, each followed by its value. */
  static Map<Object, Object> map(Object... namesAndValues) {
    Map<Object, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      map.put(keyword((String) namesAndValues[i]), namesAndValues[i + 1]);
    }
    return map;
  }

  /** Returns the value of a keyword in a map, or {@link #NIL}. */
  static Object get(Object map, String name) {
    Object value = ((Map<?, ?>) map).get(keyword(name));
    return value == null ? NIL : value;
  }

  static String print(Object value) {
    return switch (value) {
      case List<?> list -> list.stream().map(Edn::print).collect(joining(" ", "[", "]"));
      case Map<?, ?> map ->
          map.entrySet().stream()
              .map(entry -> print(entry.getKey()) + " " + print(entry.getValue()))
              .collect(joining(", ", "{", "}"));
      default -> value.toString();
    };
  }

  /** Parses exactly one value. Throws {@link IllegalArgumentException} for any other text. */
  static Object parse(String text) {
    Matcher tokens = TOKEN.matcher(text);
    Object value = value(next(tokens), tokens);
    if (tokens.find()) {
      throw new IllegalArgumentException("Unexpected text after the value: " + tokens.group());
    }
    return value;
  }

  private static Object value(String token, Matcher tokens) {
    return switch (token) {
      case "[" -> valuesUntil("]", tokens);
      case "{" -> pairs(valuesUntil("}", tokens));
      default -> WORD.matcher(token).matches() ? new Word(token) : Long.valueOf(token);
    };
  }

  private static List<Object> valuesUntil(String end, Matcher tokens) {
    List<Object> values = new ArrayList<>();
    for (String token = next(tokens); !token.equals(end); token = next(tokens)) {
      values.add(value(token, tokens));
    }
    return values;
  }

  private static Map<Object, Object> pairs(List<Object> values) {
    if (values.size() % 2 != 0) {
      throw new IllegalArgumentException("A map has a key without a value.");
    }
    Map<Object, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < values.size(); i += 2) {
      map.put(values.get(i), values.get(i + 1));
    }
    return map;
  }

  private static String next(Matcher tokens) {
    if (!tokens.find()) {
      throw new IllegalArgumentException("The text ends within a value.");
    }
    return tokens.group();
  }
}
