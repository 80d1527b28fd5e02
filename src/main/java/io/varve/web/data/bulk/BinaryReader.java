package io.varve.web.data.bulk;

import io.varve.model.Key;
import io.varve.model.LimitErrors;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.txn.ops.Operation;
import io.varve.txn.options.TransactionLimits;
import io.varve.web.http.ExpiryParser;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the binary body of a bulk load, which is a sequence of entries.
 *
 * <pre>
 * kind | key length | value length | type length | time | key | value | content type | LF
 *  1         4             4              4          8
 * </pre>
 *
 * <p>All lengths are checked before the bytes that they announce are awaited. The line feed reveals
 * a wrong length, such as a count of characters, before the entry is written.
 */
final class BinaryReader extends OperationReader {
  static final String MEDIA_TYPE = "application/vnd.varve.bulk";

  private static final int KEY_LENGTH = 1;
  private static final int VALUE_LENGTH = 5;
  private static final int TYPE_LENGTH = 9;
  private static final int TIME = 13;
  private static final int HEADER_BYTES = 21;
  private static final int NO_TYPE = -1;

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final TransactionLimits limits;

  /** The last content type, which most entries repeat. */
  private byte[] typeBytes = {};

  private String type = "";

  BinaryReader(InputStream body, long announced, TransactionLimits limits) {
    super(body, announced);
    this.limits = limits;
  }

  @Override
  boolean next(LongConsumer growth) throws IOException {
    start = next;
    if (start == end && !fill(HEADER_BYTES, growth)) {
      return false;
    }
    number++;
    if ("PTED".indexOf(buffer[start]) < 0) {
      throw StoreErrors.malformed(
          "kind", "An entry must begin with P, T, E or D. Send NDJSON as application/x-ndjson.");
    }
    await(HEADER_BYTES, growth);
    checkHeader();
    long length = length(start);
    await(length, growth);
    next = start + (int) length;
    if (buffer[next - 1] != '\n') {
      throw StoreErrors.malformed(
          "body", "The entry does not end with a line feed. Check its lengths, which count bytes.");
    }
    return true;
  }

  private void await(long bytes, LongConsumer growth) throws IOException {
    while (end - start < bytes) {
      if (!fill(bytes, growth)) {
        throw StoreErrors.malformed(
            "body", "The body ends within this entry. It is cut off, or a length is wrong.");
      }
    }
  }

  private void checkHeader() {
    int valueLength = intAt(start + VALUE_LENGTH);
    int typeLength = intAt(start + TYPE_LENGTH);
    checkLength(
        ErrorCode.KEY_TOO_LARGE, "The key", intAt(start + KEY_LENGTH), limits.maxKeyBytes());
    checkLength(ErrorCode.VALUE_TOO_LARGE, "The value", valueLength, limits.maxValueBytes());
    if (typeLength < NO_TYPE || typeLength > Value.MAX_CONTENT_TYPE_LENGTH) {
      throw StoreErrors.malformed(
          "contentType", "The length of a content type must be 0 to 255, or -1 for none.");
    }
    byte kind = buffer[start];
    if (kind == 'D' && (valueLength != 0 || typeLength != NO_TYPE)) {
      throw StoreErrors.malformed("value", "A delete has neither a value nor a content type.");
    }
    if ((kind == 'D' || kind == 'P') && time() != 0) {
      throw StoreErrors.malformed("time", "The time must be 0, unless the kind is T or E.");
    }
  }

  private static void checkLength(ErrorCode code, String what, int length, long limit) {
    if (length < 0 || length > limit) {
      throw LimitErrors.tooLarge(code, what, "bytes", limit, Integer.toUnsignedLong(length));
    }
  }

  @Override
  boolean hasNext() {
    return end - next >= HEADER_BYTES && end - next >= length(next);
  }

  private long length(int entry) {
    return HEADER_BYTES
        + Integer.toUnsignedLong(intAt(entry + KEY_LENGTH))
        + Integer.toUnsignedLong(intAt(entry + VALUE_LENGTH))
        + Math.max(0, intAt(entry + TYPE_LENGTH))
        + 1;
  }

  @Override
  Operation.KeyWrite operation(InstantSource clock) {
    int valueStart = start + HEADER_BYTES + intAt(start + KEY_LENGTH);
    int typeStart = valueStart + intAt(start + VALUE_LENGTH);
    Key key = Key.wrap(Arrays.copyOfRange(buffer, start + HEADER_BYTES, valueStart));
    Value value = Value.wrap(Arrays.copyOfRange(buffer, valueStart, typeStart), type(typeStart));
    return switch (buffer[start]) {
      case 'D' -> new Operation.Delete(key);
      case 'T' -> put(key, value, ExpiryParser.after("time", Duration.ofMillis(time()), clock));
      case 'E' -> put(key, value, ExpiryParser.at("time", Instant.ofEpochMilli(time()), clock));
      default -> new Operation.Put(key, value);
    };
  }

  private static Operation.Put put(Key key, Value value, long expiresAtMs) {
    return new Operation.Put(key, value.expiringAt(expiresAtMs));
  }

  private @Nullable String type(int from) {
    int length = intAt(start + TYPE_LENGTH);
    if (length != NO_TYPE
        && !Arrays.equals(buffer, from, from + length, typeBytes, 0, typeBytes.length)) {
      typeBytes = Arrays.copyOfRange(buffer, from, from + length);
      type = new String(typeBytes, StandardCharsets.ISO_8859_1);
    }
    return length == NO_TYPE ? null : type;
  }

  @Override
  StoreException locate(StoreException problem) {
    return StoreErrors.atOffset(super.locate(problem), offset());
  }

  private int intAt(int index) {
    return (int) INTS.get(buffer, index);
  }

  private long time() {
    return (long) LONGS.get(buffer, start + TIME);
  }
}
