package io.varve.client.internal.frames;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the messages of a WebSocket (RFC 6455). The implementations of the JDK and of Tomcat pass
 * each message between threads, which takes longer than a call.
 */
public final class WebSockets {
  public static final int BINARY = 2;
  public static final int CLOSE = 8;
  public static final int PING = 9;
  public static final int PONG = 10;

  /** The status with which the server closes a connection whose unanswered calls have not run. */
  public static final int NOT_RUN = 4000;

  static final int FINAL = 0x80;
  static final int MASKED = 0x80;
  static final int MASK_BYTES = 4;

  /** The longest control message. The next two lengths announce a length of 2 and of 8 bytes. */
  static final int MAX_SHORT_BYTES = 125;

  private WebSockets() {}

  /** Returns the {@code Sec-WebSocket-Accept} for a {@code Sec-WebSocket-Key}. */
  public static String accept(String key) {
    byte[] text =
        (key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").getBytes(StandardCharsets.ISO_8859_1);
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("SHA-1").digest(text));
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("Every JDK has SHA-1.", e);
    }
  }

  /**
   * Returns one message with the bytes of all {@code parts}.
   *
   * @param mask the masking key of a client; null on the server
   */
  @SuppressWarnings("ByteBufferBackingArray") // head has allocated it
  public static byte[] message(int type, List<byte[]> parts, @Nullable Integer mask) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    ByteBuffer out = head(type, length, mask, length);
    int start = out.position();
    parts.forEach(out::put);
    if (mask != null) {
      int unused = mask(out.array(), start, out.limit(), mask);
    }
    return out.array();
  }

  /** Returns the head of a binary message of the server, which {@code length} bytes must follow. */
  public static ByteBuffer head(int length) {
    return head(BINARY, length, null, 0).flip();
  }

  /** Returns a buffer with a head, and with room for {@code spareBytes} after it. */
  private static ByteBuffer head(int type, int length, @Nullable Integer mask, int spareBytes) {
    int lengthBytes =
        length <= MAX_SHORT_BYTES ? 0 : length <= Character.MAX_VALUE ? Short.BYTES : Long.BYTES;
    int headBytes = 2 + lengthBytes + (mask == null ? 0 : MASK_BYTES);
    ByteBuffer out = ByteBuffer.allocate(headBytes + spareBytes).put((byte) (FINAL | type));
    int masked = mask == null ? 0 : MASKED;
    switch (lengthBytes) {
      case 0 -> out.put((byte) (masked | length));
      case Short.BYTES -> out.put((byte) (masked | (MAX_SHORT_BYTES + 1))).putShort((short) length);
      default -> out.put((byte) (masked | (MAX_SHORT_BYTES + 2))).putLong(length);
    }
    return mask == null ? out : out.putInt(mask);
  }

  /** Masks or unmasks bytes in place, and returns the key for the bytes that follow. */
  static int mask(byte[] bytes, int from, int to, int key) {
    if (key == 0) {
      return 0;
    }
    ByteBuffer words = ByteBuffer.wrap(bytes);
    int at = from;
    for (; at + MASK_BYTES <= to; at += MASK_BYTES) {
      words.putInt(at, words.getInt(at) ^ key);
    }
    int rest = key;
    for (; at < to; at++) {
      rest = Integer.rotateLeft(rest, Byte.SIZE);
      bytes[at] ^= (byte) rest;
    }
    return rest;
  }
}
