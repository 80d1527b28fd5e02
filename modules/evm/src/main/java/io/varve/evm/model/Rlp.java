package io.varve.evm.model;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * An item in Recursive Length Prefix encoding (Yellow Paper, appendix B): a string of bytes or a
 * list of items. The static methods encode.
 *
 * <p>Decoding accepts only the shortest encoding, so that a transaction has one hash. Items are
 * decoded one level at a time, so deep nesting costs nothing. All methods that decode throw {@link
 * IllegalArgumentException} if the item is malformed or of another kind.
 */
public final class Rlp {
  private static final int STRING = 0x80;
  private static final int LIST = 0xc0;

  /** The longest content whose length fits in the first byte. */
  private static final int SHORT_BYTES = 55;

  private final byte[] source;
  private final int start;
  private final int content;
  private final int end;

  private Rlp(byte[] source, int start, int limit) {
    require(start < limit, "an item is missing");
    int first = source[start] & 0xff;
    int at = first < STRING ? start : start + 1;
    long length = first < STRING ? 1 : first - (first < LIST ? STRING : LIST);
    if (length > SHORT_BYTES) {
      int digits = (int) length - SHORT_BYTES;
      require(digits <= Integer.BYTES && digits <= limit - at, "an item is cut off");
      length = unsigned(source, at, at + digits);
      require(source[at] != 0 && length > SHORT_BYTES, "a length is not in its shortest form");
      at += digits;
    }
    require(length <= limit - at, "an item is cut off");
    require(first != STRING + 1 || source[at] < 0, "a byte is not in its shortest form");
    this.source = source;
    this.start = start;
    this.content = at;
    this.end = at + (int) length;
  }

  /** Reads the one item that {@code bytes} consist of, without a copy. */
  public static Rlp decode(byte[] bytes) {
    return decode(bytes, 0);
  }

  static Rlp decode(byte[] bytes, int offset) {
    Rlp item = new Rlp(bytes, offset, bytes.length);
    require(item.end == bytes.length, "bytes follow the last item");
    return item;
  }

  public boolean isList() {
    return (source[start] & 0xff) >= LIST;
  }

  /** Returns the items of a list. */
  public List<Rlp> items() {
    require(isList(), "a list is expected");
    List<Rlp> items = new ArrayList<>();
    for (int at = content; at < end; at = items.getLast().end) {
      items.add(new Rlp(source, at, end));
    }
    return items;
  }

  /** Returns the items of a list that must have exactly {@code count} items. */
  public List<Rlp> items(int count) {
    List<Rlp> items = items();
    require(items.size() == count, "a list has too few or too many items");
    return items;
  }

  public <T> List<T> asList(Function<Rlp, T> decoder) {
    return items().stream().map(decoder).toList();
  }

  public byte[] asBytes() {
    require(!isList(), "a string is expected");
    return Arrays.copyOfRange(source, content, end);
  }

  public Data asData() {
    return Data.wrap(asBytes());
  }

  /** Reads an unsigned number of up to 64 bits. */
  public long asLong() {
    requireNumber(Long.BYTES);
    return unsigned(source, content, end);
  }

  /** Reads an unsigned number of up to 256 bits. */
  public BigInteger asNumber() {
    requireNumber(Word.BYTES);
    return new BigInteger(1, asBytes());
  }

  /** Reads exactly 32 bytes. */
  public Word asWord() {
    require(end - content == Word.BYTES, "32 bytes are expected");
    return Word.of(asBytes());
  }

  public Address asAddress() {
    return Address.of(asBytes());
  }

  /** Returns the whole item, with its prefix. */
  public byte[] encoded() {
    return Arrays.copyOfRange(source, start, end);
  }

  void requireNumber(int maxBytes) {
    require(!isList(), "a number is expected");
    require(end - content <= maxBytes, "a number is too large");
    require(content == end || source[content] != 0, "a number has leading zeros");
  }

  private static long unsigned(byte[] bytes, int from, int to) {
    long number = 0;
    for (int i = from; i < to; i++) {
      number = (number << 8) | (bytes[i] & 0xff);
    }
    return number;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException("Malformed RLP: " + otherwise + ".");
    }
  }

  /** Encodes a string. */
  public static byte[] bytes(byte[] bytes) {
    return bytes.length == 1 && bytes[0] >= 0
        ? bytes.clone()
        : begin(STRING, bytes.length).put(bytes).array();
  }

  /** Encodes all 32 bytes of a word. */
  public static byte[] word(Word word) {
    return bytes(word.toBytes());
  }

  public static byte[] address(Address address) {
    return bytes(address.toBytes());
  }

  /** Encodes an unsigned number. */
  public static byte[] number(long number) {
    return bytes(digits(number));
  }

  /** Encodes a number that is not negative. */
  public static byte[] number(BigInteger number) {
    return bytes(withoutLeadingZeros(number.toByteArray()));
  }

  /** Encodes a list of items that are encoded already. */
  public static byte[] list(byte[]... items) {
    return list(Arrays.asList(items));
  }

  /** Encodes a list of items that are encoded already. */
  @SuppressWarnings("ByteBufferBackingArray") // begin() allocates it
  public static byte[] list(List<byte[]> items) {
    int length = 0;
    for (byte[] item : items) {
      length = Math.addExact(length, item.length);
    }
    ByteBuffer list = begin(LIST, length);
    items.forEach(list::put);
    return list.array();
  }

  /** Encodes a list of values, each with {@code encoder}. */
  public static <T> byte[] list(List<T> values, Function<T, byte[]> encoder) {
    List<byte[]> items = new ArrayList<>(values.size());
    values.forEach(value -> items.add(encoder.apply(value)));
    return list(items);
  }

  private static ByteBuffer begin(int kind, int length) {
    if (length <= SHORT_BYTES) {
      return ByteBuffer.allocate(1 + length).put((byte) (kind + length));
    }
    byte[] digits = digits(length);
    return ByteBuffer.allocate(1 + digits.length + length)
        .put((byte) (kind + SHORT_BYTES + digits.length))
        .put(digits);
  }

  private static byte[] digits(long number) {
    return withoutLeadingZeros(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }

  static byte[] withoutLeadingZeros(byte[] bytes) {
    int zeros = 0;
    while (zeros < bytes.length && bytes[zeros] == 0) {
      zeros++;
    }
    return zeros == 0 ? bytes : Arrays.copyOfRange(bytes, zeros, bytes.length);
  }
}
