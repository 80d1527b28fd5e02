package io.varve.log.codec;

import io.varve.model.Key;
import io.varve.model.MirroredRange;
import io.varve.model.StoreErrors;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of the list of mirrored ranges, in a log record and in a row of {@code meta}. Integers
 * are big-endian.
 *
 * <pre>
 * each range: | length, 4 bytes | name of the mirror, UTF-8 | length, 4 | prefix in this store
 *             | length, 4 | prefix in the source |
 * </pre>
 */
public final class MirroredRangeCodec {
  private MirroredRangeCodec() {}

  public static byte[] encode(List<MirroredRange> ranges) {
    List<byte[]> fields = new ArrayList<>();
    for (MirroredRange range : ranges) {
      fields.add(range.mirror().getBytes(StandardCharsets.UTF_8));
      fields.add(range.prefix().array());
      fields.add(range.source().array());
    }
    int size = fields.stream().mapToInt(field -> Integer.BYTES + field.length).sum();
    ByteBuffer bytes = ByteBuffer.allocate(size);
    fields.forEach(field -> bytes.putInt(field.length).put(field));
    return bytes.array();
  }

  /** Reads the ranges that fill {@code bytes}. Throws {@code STORAGE_CORRUPTED}. */
  public static List<MirroredRange> decode(ByteBuffer bytes) {
    List<MirroredRange> ranges = new ArrayList<>();
    while (bytes.hasRemaining()) {
      String mirror = new String(nextField(bytes), StandardCharsets.UTF_8);
      ranges.add(new MirroredRange(mirror, Key.wrap(nextField(bytes)), Key.wrap(nextField(bytes))));
    }
    return List.copyOf(ranges);
  }

  private static byte[] nextField(ByteBuffer bytes) {
    int length = bytes.remaining() < Integer.BYTES ? -1 : bytes.getInt();
    if (length < 1 || length > bytes.remaining()) {
      throw StoreErrors.corrupted(
          "the list of mirrored ranges has a field of invalid length.", null);
    }
    byte[] field = new byte[length];
    bytes.get(field);
    return field;
  }
}
