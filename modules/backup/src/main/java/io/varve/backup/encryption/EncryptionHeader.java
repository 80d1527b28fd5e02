package io.varve.backup.encryption;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The bytes before a ciphertext, which are also its associated data.
 *
 * <pre>
 * | "VARVEEN1" | fingerprint of the key (8) | length of the name (1) | name | CRC-32C (4) |
 * </pre>
 *
 * The checksum tells a damaged header from the header of an unknown key.
 *
 * @param name the store id and the path of the content, in ASCII
 */
record EncryptionHeader(String key, String name) {
  private static final byte[] MAGIC = "VARVEEN1".getBytes(StandardCharsets.US_ASCII);

  static int bytes(String name) {
    return MAGIC.length + Keyset.FINGERPRINT_BYTES + 1 + name.length() + Integer.BYTES;
  }

  byte[] encode() {
    ByteBuffer header =
        ByteBuffer.allocate(bytes(name))
            .put(MAGIC)
            .put(HexFormat.of().parseHex(key))
            .put((byte) name.length())
            .put(name.getBytes(StandardCharsets.US_ASCII));
    var checksum = new CRC32C();
    checksum.update(header.array(), 0, header.position());
    return header.putInt((int) checksum.getValue()).array();
  }

  /** Whether a stream begins as a header does. Consumes nothing. */
  static boolean isNext(BufferedInputStream stored) throws IOException {
    stored.mark(MAGIC.length);
    boolean found = Arrays.equals(stored.readNBytes(MAGIC.length), MAGIC);
    stored.reset();
    return found;
  }

  /** Returns the header that {@link #isNext}, or null if it is damaged. */
  static @Nullable EncryptionHeader read(InputStream stored) throws IOException {
    stored.skipNBytes(MAGIC.length);
    String key = HexFormat.of().formatHex(stored.readNBytes(Keyset.FINGERPRINT_BYTES));
    var header =
        new EncryptionHeader(
            key,
            new String(stored.readNBytes(Math.max(0, stored.read())), StandardCharsets.US_ASCII));
    byte[] expected = header.encode();
    return Arrays.equals(
            stored.readNBytes(Integer.BYTES),
            Arrays.copyOfRange(expected, expected.length - Integer.BYTES, expected.length))
        ? header
        : null;
  }
}
