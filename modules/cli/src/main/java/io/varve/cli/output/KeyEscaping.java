package io.varve.cli.output;

import io.varve.client.VarveKey;
import io.varve.client.VarveValue;
import io.varve.client.internal.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Converts arbitrary bytes to text and back without loss. Valid UTF-8 becomes the corresponding
 * text, and all other bytes become {@code base64:...}. Text that itself begins with {@code base64:}
 * is encoded too.
 */
public final class KeyEscaping {
  private static final String BASE64 = "base64:";
  private static final String JSON_BASE64 = "base64";
  private static final int ALWAYS_TEXT_BYTES = 1 << 10;

  private KeyEscaping() {}

  public static String write(byte[] bytes) {
    String text = Utf8.decode(bytes);
    return text == null || text.startsWith(BASE64) ? base64(bytes) : text;
  }

  /**
   * Converts bytes to text like {@link #write}, but also uses base64 if the text contains control
   * or format characters. The result therefore always fits on one line.
   */
  public static String writeLine(byte[] bytes) {
    String text = write(bytes);
    return isPlain(text) || text.codePoints().noneMatch(KeyEscaping::isInvisible)
        ? text
        : base64(bytes);
  }

  public static String writeLine(VarveKey key) {
    return writeLine(key.bytes());
  }

  /**
   * Applies JSON escapes to the characters that a terminal might interpret or hide, except for tabs
   * and line feeds. Compact JSON has the same meaning after this escaping.
   */
  public static String forTerminal(String text) {
    if (isPlain(text.replace('\t', ' ').replace('\n', ' '))) {
      return text;
    }
    StringBuilder shown = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); ) {
      int point = text.codePointAt(i);
      i += Character.charCount(point);
      if (point == '\t' || point == '\n' || !isInvisible(point)) {
        shown.appendCodePoint(point);
      } else {
        for (char unit : Character.toChars(point)) {
          shown.append("\\u").append(HexFormat.of().toHexDigits(unit));
        }
      }
    }
    return shown.toString();
  }

  /** Whether the text is printable ASCII. A scan checks millions of texts, most of which are. */
  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return true;
  }

  private static boolean isInvisible(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      default -> false;
    };
  }

  /** Writes a value on one line for people, with {@code \n} for a line end. */
  public static String show(byte[] bytes) {
    String text = write(bytes).replace("\n", "\\n").replace("\r", "\\r").replace("\t", "\\t");
    return isPlain(text) || text.chars().noneMatch(Character::isISOControl) ? text : base64(bytes);
  }

  public static String show(String text) {
    return show(text.getBytes(StandardCharsets.UTF_8));
  }

  public static byte[] read(String text) {
    return text.startsWith(BASE64)
        ? decodeBase64(text.substring(BASE64.length()))
        : VarveValue.text(text).bytes();
  }

  /** Converts bytes to the JSON of the HTTP API: a string, or an object with base64. */
  public static JsonNode toJson(byte[] bytes) {
    String text = isMostlyEscapes(bytes) ? null : Utf8.decode(bytes);
    return text != null
        ? JsonNodeFactory.instance.stringNode(text)
        : JsonNodeFactory.instance
            .objectNode()
            .put(JSON_BASE64, Base64.getEncoder().encodeToString(bytes));
  }

  /**
   * Returns whether a large value would more than double in size as a JSON string, in which a zero
   * byte takes six characters.
   */
  private static boolean isMostlyEscapes(byte[] bytes) {
    return bytes.length > ALWAYS_TEXT_BYTES
        && IntStream.range(0, bytes.length).filter(i -> hasLongEscape(bytes[i])).count()
            > bytes.length / 5;
  }

  private static boolean hasLongEscape(byte one) {
    return one >= 0 && one < ' ' && one != '\n' && one != '\r' && one != '\t';
  }

  /**
   * Decodes a base64 field from the dump of another store. A missing field is read as empty,
   * because these stores omit empty fields.
   */
  public static byte[] ofBase64(JsonNode text) {
    return decodeBase64(text.asString(""));
  }

  /**
   * Throws an {@link IllegalArgumentException}, which does not quote the text, if it is invalid.
   */
  public static byte[] decodeBase64(String text) {
    try {
      return Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "The text is not valid base64. Use letters, digits, + and /, as in aGk=.", e);
    }
  }

  public static byte[] ofJson(JsonNode json) {
    JsonNode base64 = json.path(JSON_BASE64);
    if (json.isString()) {
      return VarveValue.text(json.stringValue()).bytes();
    } else if (base64.isString() && json.size() == 1) {
      return decodeBase64(base64.stringValue());
    }
    throw new IllegalArgumentException(
        "A key or a value must be a string or {\"base64\":\"...\"}.");
  }

  public static String base64(byte[] bytes) {
    return BASE64 + Base64.getEncoder().encodeToString(bytes);
  }
}
