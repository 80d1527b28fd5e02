package io.varve.client.internal.frames;

import java.net.ProtocolException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call, or a part of its response. Integers are big-endian. For one thread at a time.
 *
 * <pre>
 * | length of the rest, 4 | id, 2 | code, 2 | fields | 00 | body |
 * field: | tag, 1 | length, 2 | bytes |
 * </pre>
 */
public final class Frame {
  /** The path at which a WebSocket for frames is opened. */
  public static final String PATH = "/v1/frames";

  /** The most calls without a response on one connection. Their ids are below this number. */
  public static final int MAX_CALLS = 1024;

  /** The longest frame of a call, so that the calls behind it need not wait for its bytes. */
  public static final int MAX_CALL_BYTES = 32 << 10;

  /** The code of a frame with a piece of a response's body, after which more frames follow. */
  public static final int MORE = 0;

  /** The code of a frame that ends a response which has broken off. */
  public static final int ABORTED = 1;

  private static final int HEAD_BYTES = Integer.BYTES + 2 * Short.BYTES + 1;
  private static final int FIELD_HEAD_BYTES = 1 + Short.BYTES;
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  /** The fields by their tags. A key is kept as ISO 8859-1, which has a character for each byte. */
  private final @Nullable String[] fields = new String[Field.ALL.size() + 1];

  private int id;
  private int code;
  private ByteBuffer body = EMPTY;

  /** Creates a frame; {@code code} is the number of an {@link Opcode}, or an HTTP status. */
  public Frame(int id, int code) {
    this.id = id;
    this.code = code;
  }

  public int id() {
    return id;
  }

  public void setId(int newId) {
    id = newId;
  }

  public int code() {
    return code;
  }

  public void setCode(int newCode) {
    code = newCode;
  }

  public @Nullable String get(Field field) {
    return fields[field.tag()];
  }

  public void set(Field field, @Nullable String value) {
    fields[field.tag()] = value;
  }

  /** Returns the names of the headers for which this frame has fields. */
  public List<String> headerNames() {
    List<String> names = new ArrayList<>();
    for (int tag = 1; tag < fields.length; tag++) {
      String name = fields[tag] == null ? null : Field.ALL.get(tag - 1).header();
      if (name != null) {
        names.add(name);
      }
    }
    return names;
  }

  /** Returns the body, which is copied if it is a part of a larger array. */
  @SuppressWarnings("ByteBufferBackingArray") // no body is a slice
  public byte[] body() {
    byte[] array = body.array();
    return body.remaining() == array.length
        ? array
        : Arrays.copyOfRange(array, body.position(), body.limit());
  }

  public void setBody(byte[] bytes) {
    setBody(bytes, 0, bytes.length);
  }

  /** Sets a part of an array as the body, without copying it. */
  public void setBody(byte[] bytes, int offset, int length) {
    body = ByteBuffer.wrap(bytes, offset, length);
  }

  /** Puts the bodies of the earlier frames of a response before this frame's own body. */
  public void prependBodies(List<Frame> earlier) {
    int length = body.remaining() + earlier.stream().mapToInt(one -> one.body.remaining()).sum();
    ByteBuffer whole = ByteBuffer.allocate(length);
    earlier.forEach(one -> whole.put(one.body));
    body = whole.put(body).flip();
  }

  /** Returns whether a text is printable ASCII, as each field of a call but its key must be. */
  public static boolean isPrintable(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return true;
  }

  /** Returns the number of bytes that {@link #encode} makes. */
  public long bytes() {
    long bytes = (long) HEAD_BYTES + body.remaining();
    for (String field : fields) {
      bytes += field == null ? 0 : FIELD_HEAD_BYTES + field.length();
    }
    return bytes;
  }

  @SuppressWarnings("deprecation") // the only way to copy ISO 8859-1 without another array
  public byte[] encode() {
    byte[] bytes = new byte[Math.toIntExact(bytes())];
    ByteBuffer out = ByteBuffer.wrap(bytes);
    out.putInt(bytes.length - Integer.BYTES).putShort((short) id).putShort((short) code);
    for (int tag = 1; tag < fields.length; tag++) {
      String field = fields[tag];
      if (field != null) {
        out.put((byte) tag).putShort((short) field.length());
        field.getBytes(0, field.length(), bytes, out.position());
        out.position(out.position() + field.length());
      }
    }
    out.put((byte) 0).put(body.duplicate());
    return bytes;
  }

  /**
   * Decodes the bytes after the length.
   *
   * @param isCall whether an unknown field is an error, because it may carry a condition
   */
  static Frame decode(byte[] bytes, boolean isCall) throws ProtocolException {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    try {
      var frame = new Frame(Short.toUnsignedInt(in.getShort()), Short.toUnsignedInt(in.getShort()));
      for (int tag = Byte.toUnsignedInt(in.get()); tag != 0; tag = Byte.toUnsignedInt(in.get())) {
        int length = Short.toUnsignedInt(in.getShort());
        int start = in.position();
        in.position(start + length);
        if (tag < frame.fields.length && frame.fields[tag] == null) {
          String text = new String(bytes, start, length, StandardCharsets.ISO_8859_1);
          if (isCall && tag != Field.KEY.tag() && !isPrintable(text)) {
            throw new ProtocolException("The field " + tag + " must be printable ASCII.");
          }
          frame.fields[tag] = text;
        } else if (isCall) {
          throw new ProtocolException("The field " + tag + " is unknown, or given twice.");
        }
      }
      frame.body = in;
      return frame;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new ProtocolException("A frame ends before its body.");
    }
  }
}
