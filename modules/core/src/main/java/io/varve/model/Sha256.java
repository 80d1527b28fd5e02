package io.varve.model;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.function.Consumer;

/** Computes SHA-256 hashes. As a string, a hash has 64 lower-case hexadecimal digits. */
public final class Sha256 {
  private static final int BUFFER_BYTES = 256 << 10;

  /** A digest that is only cloned, because a lookup costs more than hashing a token. */
  private static final MessageDigest PROTOTYPE = lookUp();

  private Sha256() {}

  public static String of(byte[] bytes) {
    return HexFormat.of().formatHex(newDigest().digest(bytes));
  }

  /** Reads {@code content} to its end, and passes each part of it to {@code sink}. */
  public static String of(InputStream content, Consumer<ByteBuffer> sink) throws IOException {
    MessageDigest digest = newDigest();
    byte[] buffer = new byte[BUFFER_BYTES];
    int length;
    while ((length = content.readNBytes(buffer, 0, buffer.length)) > 0) {
      digest.update(buffer, 0, length);
      sink.accept(ByteBuffer.wrap(buffer, 0, length));
    }
    return of(digest);
  }

  /** Completes {@code digest}. */
  public static String of(MessageDigest digest) {
    return HexFormat.of().formatHex(digest.digest());
  }

  public static MessageDigest newDigest() {
    try {
      return (MessageDigest) PROTOTYPE.clone();
    } catch (CloneNotSupportedException _) {
      return lookUp(); // a provider need not support cloning
    }
  }

  private static MessageDigest lookUp() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(
          "This Java runtime lacks SHA-256, which every runtime must have.", e);
    }
  }
}
