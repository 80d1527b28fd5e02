package io.varve.bench.http;

import java.nio.charset.StandardCharsets;

/**
 * A whole request as bytes, with holes for a key and a value. Keys and values have fixed widths, so
 * all requests of a workload have the same length.
 */
final class RequestTemplate {
  /** Stands for the key. It is not a byte, so binary requests can hold it too. */
  static final char KEY = '\uE001';

  /** Stands for the value. */
  static final char VALUE = '\uE002';

  private final byte[] bytes;
  private final int keyOffset;
  private final int valueOffset;

  /**
   * Expands a text that has a character for each byte, {@link #KEY}, and perhaps {@link #VALUE}.
   */
  RequestTemplate(String text, int valueBytes) {
    String expanded =
        text.replace(String.valueOf(KEY), String.valueOf(KEY).repeat(Entries.KEY_BYTES))
            .replace(String.valueOf(VALUE), String.valueOf(VALUE).repeat(valueBytes));
    this.bytes = expanded.getBytes(StandardCharsets.ISO_8859_1);
    this.keyOffset = expanded.indexOf(KEY);
    this.valueOffset = expanded.indexOf(VALUE);
  }

  /** Returns a copy of the bytes, to be filled. */
  byte[] copyBytes() {
    return bytes.clone();
  }

  int keyOffset() {
    return keyOffset;
  }

  /** Returns the offset of the value, or -1 if the request has no value. */
  int valueOffset() {
    return valueOffset;
  }
}
