package io.varve.log.codec;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the fields of a {@link FieldWriter}. Not thread-safe. */
public final class FieldReader {
  private final ByteBuffer source;

  private FieldReader(ByteBuffer source) {
    this.source = source;
  }

  /**
   * Returns the value that {@code decode} reads from {@code source}. If the fields are truncated or
   * out of range, throws {@code STORAGE_CORRUPTED} with a message that includes {@code what}.
   */
  public static <T> T read(String what, ByteBuffer source, Function<FieldReader, T> decode) {
    try {
      return decode.apply(new FieldReader(source));
    } catch (BufferUnderflowException
        | IllegalArgumentException
        | ArithmeticException
        | StoreException e) {
      throw StoreErrors.corrupted(what + " cannot be read.", e);
    }
  }

  public long number() {
    return Varints.get(source);
  }

  public boolean hasMore() {
    return source.hasRemaining();
  }

  public int smallNumber() {
    return Math.toIntExact(number());
  }

  public boolean flag() {
    return number() != 0;
  }

  public byte[] bytes() {
    return Varints.getBytes(source);
  }

  /** Reads UTF-8 text after its length. */
  public String text() {
    return new String(bytes(), StandardCharsets.UTF_8);
  }

  public @Nullable Key key() {
    byte[] bytes = bytes();
    return bytes.length == 0 ? null : Key.wrap(bytes);
  }

  public KeyRange range() {
    return new KeyRange(key(), key());
  }

  /** Reads a list, each of whose elements takes at least one byte. */
  public <T> List<T> list(Supplier<T> read) {
    List<T> elements = new ArrayList<>();
    for (int left = Varints.getLength(source); left > 0; left--) {
      elements.add(read.get());
    }
    return elements;
  }
}
