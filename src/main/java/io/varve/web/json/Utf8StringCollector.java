package io.varve.web.json;

import io.varve.model.StoreErrors;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JsonParser;

/**
 * Collects a JSON string as UTF-8, part by part. Converting through a {@link String} would take up
 * to six times the length of the string. Used by one thread.
 */
final class Utf8StringCollector extends Writer {
  private final List<byte[]> parts = new ArrayList<>(1);
  private int length;

  /** The first half of a surrogate pair with which the last part ended, or nothing. */
  private String carried = "";

  private Utf8StringCollector() {}

  /** Reads the string at the current position of {@code json}. Throws {@code MALFORMED_REQUEST}. */
  static byte[] read(JsonParser json) {
    Utf8StringCollector writer = new Utf8StringCollector();
    var _ = json.readString(writer);
    if (!writer.carried.isEmpty()) {
      throw loneSurrogate();
    }
    if (writer.parts.size() == 1) {
      return writer.parts.getFirst();
    }
    ByteBuffer all = ByteBuffer.allocate(writer.length);
    writer.parts.forEach(all::put);
    return all.array();
  }

  @Override
  public void write(char[] chars, int offset, int count) {
    String text = carried.concat(new String(chars, offset, count));
    boolean isCut = !text.isEmpty() && Character.isHighSurrogate(text.charAt(text.length() - 1));
    int end = text.length() - (isCut ? 1 : 0);
    carried = text.substring(end);
    for (int i = 0; i < end; i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        if (Character.charCount(text.codePointAt(i)) == 1) {
          throw loneSurrogate();
        }
        i++;
      }
    }
    byte[] part = text.substring(0, end).getBytes(StandardCharsets.UTF_8);
    parts.add(part);
    length += part.length;
  }

  private static RuntimeException loneSurrogate() {
    return StoreErrors.malformed("", "This string has half of a surrogate pair.");
  }

  @Override
  public void flush() {
    // Nothing is passed on.
  }

  @Override
  public void close() {
    // Nothing is held.
  }
}
