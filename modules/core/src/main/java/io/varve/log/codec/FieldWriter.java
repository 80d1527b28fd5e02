package io.varve.log.codec;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes the fields that {@link FieldReader} reads into a buffer that grows. Not thread-safe. */
public final class FieldWriter {
  private static final int MAX_VARINT_BYTES = 10;

  private ByteBuffer buffer = ByteBuffer.allocate(64);

  /** Writes a varint. */
  @CanIgnoreReturnValue
  public FieldWriter number(long value) {
    Varints.put(reserve(MAX_VARINT_BYTES), value);
    return this;
  }

  @CanIgnoreReturnValue
  public FieldWriter flag(boolean value) {
    return number(value ? 1 : 0);
  }

  /** Writes the length and the bytes of {@code source} from an index on. */
  @CanIgnoreReturnValue
  public FieldWriter bytes(byte[] source, int from) {
    int length = source.length - from;
    number(length).reserve(length).put(source, from, length);
    return this;
  }

  /** Writes text as UTF-8, after its length. */
  @CanIgnoreReturnValue
  public FieldWriter text(String text) {
    return bytes(text.getBytes(StandardCharsets.UTF_8), 0);
  }

  /** Writes the length and the bytes of a key. A null key is written as the length 0. */
  @CanIgnoreReturnValue
  public FieldWriter key(@Nullable Key key) {
    return key == null ? number(0) : bytes(key.array(), 0);
  }

  @CanIgnoreReturnValue
  public FieldWriter range(KeyRange range) {
    return key(range.start()).key(range.end());
  }

  /** Writes the number of elements, and then calls {@code write} for each element. */
  @CanIgnoreReturnValue
  public <T> FieldWriter list(List<T> elements, Consumer<T> write) {
    number(elements.size());
    elements.forEach(write);
    return this;
  }

  /** Returns the number of bytes that were written. */
  public int size() {
    return buffer.position();
  }

  public byte[] toBytes() {
    return Arrays.copyOf(buffer.array(), buffer.position());
  }

  private ByteBuffer reserve(int bytes) {
    if (buffer.remaining() < bytes) {
      buffer = ByteBuffer.allocate(2 * buffer.capacity() + bytes).put(buffer.flip());
    }
    return buffer;
  }
}
