package io.varve.bench.http;

import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/** The request of one connection, filled anew each time in the same bytes. Used by one thread. */
final class Request {
  private final RequestTemplate template;
  private final Entries entries;
  private final SplittableRandom random;
  private final byte[] bytes;
  private final ByteBuffer buffer;
  private final byte[] key = new byte[Entries.KEY_BYTES];
  private final byte[] value;

  Request(RequestTemplate template, Entries entries, SplittableRandom random) {
    this.template = template;
    this.entries = entries;
    this.random = random;
    this.bytes = template.copyBytes();
    this.buffer = ByteBuffer.wrap(bytes);
    this.value = new byte[entries.valueBytes()];
  }

  /** Returns the request for a random key. */
  ByteBuffer next() {
    return forKey(random.nextInt(entries.keys()));
  }

  /** Returns the request for the key with this number. */
  ByteBuffer forKey(int number) {
    entries.copyKey(number, key);
    System.arraycopy(key, 0, bytes, template.keyOffset(), key.length);
    if (template.valueOffset() >= 0) {
      entries.copyRandomValue(random, key, value);
      System.arraycopy(value, 0, bytes, template.valueOffset(), value.length);
    }
    return buffer.clear();
  }

  /** Returns the key of the last request. */
  byte[] lastKey() {
    return key;
  }
}
