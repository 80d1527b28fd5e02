package io.varve.bench.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What the body of a good response looks like. A check for plain errors that costs next to nothing,
 * not a parser.
 */
final class ExpectedResponse {
  /** What the body must contain, or null for the key of the request. */
  private final byte @Nullable [] part;

  /** The length of the body, or -1 for any length. */
  private final int bytes;

  private ExpectedResponse(byte @Nullable [] part, int bytes) {
    this.part = part;
    this.bytes = bytes;
  }

  /** A body that contains {@code text}. */
  static ExpectedResponse containing(String text) {
    return new ExpectedResponse(text.getBytes(US_ASCII), -1);
  }

  /** A body of exactly so many bytes that holds the key asked for. */
  static ExpectedResponse ofLengthWithKey(int bytes) {
    return new ExpectedResponse(null, bytes);
  }

  /** Whether the body, which is {@code source} from {@code start} to {@code end}, looks good. */
  boolean matches(byte[] source, int start, int end, byte[] key) {
    if (bytes >= 0 && bytes != end - start) {
      return false;
    }
    byte[] wanted = part == null ? key : part;
    for (int i = start; i <= end - wanted.length; i++) {
      if (Arrays.equals(source, i, i + wanted.length, wanted, 0, wanted.length)) {
        return true;
      }
    }
    return false;
  }
}
