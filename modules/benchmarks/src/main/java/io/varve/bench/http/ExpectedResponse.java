package io.varve.bench.http;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.List;
import java.util.stream.Stream;

/**
 * What the body of a good response looks like. A check for plain errors that costs next to nothing,
 * not a parser.
 */
final class ExpectedResponse {
  private static final byte[] THE_KEY = {};

  private final List<byte[]> parts;
  private final int bytes;

  private ExpectedResponse(List<byte[]> parts, int bytes) {
    this.parts = parts;
    this.bytes = bytes;
  }

  /** A body with these parts in this order; {@link RequestText#KEY} is the key asked for. */
  static ExpectedResponse withParts(String... parts) {
    return new ExpectedResponse(Stream.of(parts).map(ExpectedResponse::bytes).toList(), -1);
  }

  private static byte[] bytes(String part) {
    return part.equals(String.valueOf(RequestText.KEY)) ? THE_KEY : part.getBytes(US_ASCII);
  }

  /** A body of exactly so many bytes that holds the key asked for. */
  static ExpectedResponse ofLengthWithKey(int bytes) {
    return new ExpectedResponse(List.of(THE_KEY), bytes);
  }

  /** A body of exactly so many bytes. */
  static ExpectedResponse ofLength(int bytes) {
    return new ExpectedResponse(List.of(), bytes);
  }

  /** Whether the body, which is {@code source} from {@code start} to {@code end}, looks good. */
  boolean matches(byte[] source, int start, int end, byte[] key) {
    if (bytes >= 0 && bytes != end - start) {
      return false;
    }
    int position = start;
    for (int i = 0; i < parts.size(); i++) {
      byte[] part = parts.get(i) == THE_KEY ? key : parts.get(i);
      position = endOf(part, source, position, end);
      if (position < 0) {
        return false;
      }
    }
    return true;
  }

  /** Where the first {@code part} ends, or -1 if there is none. */
  private static int endOf(byte[] part, byte[] source, int start, int end) {
    for (int i = start; i <= end - part.length; i++) {
      int same = 0;
      while (same < part.length && source[i + same] == part[same]) {
        same++;
      }
      if (same == part.length) {
        return i + same;
      }
    }
    return -1;
  }
}
