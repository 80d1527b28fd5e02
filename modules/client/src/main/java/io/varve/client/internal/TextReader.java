package io.varve.client.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackReader;
import java.io.Reader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a file that a person may have edited: UTF-8, with or without a byte-order mark. Anything
 * else throws {@link NotTextException}. Not thread-safe.
 */
public final class TextReader extends Reader {
  private static final char BYTE_ORDER_MARK = '\uFEFF';

  /**
   * Stands for invalid bytes. A decoder that throws instead would not tell their line. Valid UTF-8
   * gives this character only as the second half of a surrogate pair.
   */
  private static final char INVALID = '\uDC00';

  private final PushbackReader decoded;
  private final String name;
  private long line = 1;
  private char last;

  /** The input is not UTF-8 text. The message names the file and the line, and quotes nothing. */
  public static final class NotTextException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private NotTextException(String name, long line) {
      super("Line " + line + " of " + name + " is not UTF-8 text. Save it as UTF-8.");
    }
  }

  /** Begins to read {@code in}, which messages call {@code name}. */
  public TextReader(InputStream in, String name) throws IOException {
    var decoder =
        StandardCharsets.UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(String.valueOf(INVALID));
    this.decoded = new PushbackReader(new InputStreamReader(in, decoder));
    this.name = name;
    int first = decoded.read();
    if (first >= 0 && first != BYTE_ORDER_MARK) {
      decoded.unread(first);
    }
  }

  /** Returns the text of a file. */
  public static String textOf(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return textOf(in, file.toString());
    }
  }

  /** Returns the text of a file's content. */
  public static String textOf(byte[] content, String name) {
    try {
      return textOf(new ByteArrayInputStream(content), name);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the text of a stream, which stays open. */
  public static String textOf(InputStream in, String name) throws IOException {
    var text = new StringWriter();
    new TextReader(in, name).transferTo(text);
    return text.toString();
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    int count = decoded.read(target, offset, length);
    for (int i = offset; i < offset + count; i++) {
      if (target[i] <= '\r' || target[i] == INVALID) {
        check(target[i], i == offset ? last : target[i - 1]);
      }
    }
    last = count > 0 ? target[offset + count - 1] : last;
    return count;
  }

  private void check(char next, char previous) {
    // Later lines may have zeros, as a value in a CSV file can.
    if ((next == INVALID && !Character.isHighSurrogate(previous)) || (next == 0 && line == 1)) {
      throw new NotTextException(name, line);
    } else if (next == '\r' || (next == '\n' && previous != '\r')) {
      line++;
    }
  }

  @Override
  public void close() throws IOException {
    decoded.close();
  }
}
