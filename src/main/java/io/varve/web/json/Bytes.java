package io.varve.web.json;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.json.UTF8JsonGenerator;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;

/**
 * A byte string in JSON: a plain string, which is UTF-8, or {@code {"base64": "…"}}. Responses have
 * the string wherever the bytes are valid UTF-8, except for large values full of control
 * characters. Immutable.
 */
@Schema(
    description =
        "A byte string: either a string, which stands for its UTF-8 bytes, or an"
            + " object with the base64 form. Responses contain a string wherever the"
            + " bytes are valid UTF-8, except for a value over 1 KiB whose size JSON"
            + " escaping would more than double.",
    oneOf = {String.class, Bytes.Encoded.class},
    example = "users/42")
@JsonSerialize(using = Bytes.Writer.class)
@JsonDeserialize(using = Bytes.Reader.class)
public final class Bytes {
  private static final String BASE64 = "base64";

  /** A value above this size is sent as base64 if JSON escaping would more than double it. */
  private static final int ALWAYS_TEXT_BYTES = 1 << 10;

  private static final byte[] ESCAPE_BYTES = escapeTable();

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
  private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

  private static final int DECODED_CHARS = 1024;
  private static final int STEP_BYTES = 32 << 10;

  private final byte[] array;

  private final boolean isValue;

  private Bytes(byte[] array, boolean isValue) {
    this.array = array;
    this.isValue = isValue;
  }

  public static Bytes of(Key key) {
    return new Bytes(key.array(), false);
  }

  public static Bytes of(Value value) {
    return new Bytes(value.array(), true);
  }

  /** Returns the key of these bytes; errors name {@code field}. */
  public Key toKey(String field) {
    if (array.length == 0) {
      throw StoreErrors.malformed(field, "A key must have at least one byte.");
    }
    return Key.wrap(array);
  }

  @JsonIgnore // or the OpenAPI document would have a property of this name
  public boolean isEmpty() {
    return array.length == 0;
  }

  public int length() {
    return array.length;
  }

  public Value toValue(@Nullable String contentType) {
    return Value.wrap(array, contentType);
  }

  /** Writes bytes or null to a temporary file, in steps that need little direct memory. */
  public static void write(@Nullable Bytes bytes, DataOutput out) throws IOException {
    out.writeInt(bytes == null ? -1 : bytes.length());
    for (int at = 0; bytes != null && at < bytes.length(); at += STEP_BYTES) {
      out.write(bytes.array, at, Math.min(STEP_BYTES, bytes.length() - at));
    }
  }

  /** Reads what {@link #write(Bytes, DataOutput)} has written. */
  public static @Nullable Bytes read(DataInput in) throws IOException {
    int length = in.readInt();
    if (length < 0) {
      return null;
    }
    byte[] array = new byte[length];
    in.readFully(array);
    return new Bytes(array, false);
  }

  /** Shows only the length, because the bytes may be a stored value. */
  @Override
  public String toString() {
    return "Bytes[" + array.length + "]";
  }

  /** The form of bytes that are not UTF-8, for the OpenAPI document. */
  @Schema(name = "Base64Bytes", description = "A byte string in base64, which need not be UTF-8.")
  public record Encoded(
      @Schema(
              description = "The bytes in base64, with padding.",
              pattern = "^[A-Za-z0-9+/]*={0,2}$",
              example = "/wD+")
          String base64) {}

  /** Writes these bytes as JSON. */
  public void write(JsonGenerator json) {
    if (isLongerAsText() || (!isAscii(array) && !isUtf8(array))) {
      json.writeStartObject();
      json.writeName(BASE64);
      json.writeBinary(array);
      json.writeEndObject();
    } else if (json instanceof UTF8JsonGenerator) {
      json.writeUTF8String(array, 0, array.length); // without a string in between
    } else {
      json.writeString(new String(array, StandardCharsets.UTF_8));
    }
  }

  /** Whether this is a large value that the escapes of a JSON string would more than double. */
  private boolean isLongerAsText() {
    if (!isValue || array.length <= ALWAYS_TEXT_BYTES) {
      return false;
    }
    long added = 0;
    for (byte each : array) {
      added += ESCAPE_BYTES[each & 0xFF];
    }
    return added > array.length;
  }

  /** Returns how many bytes escaping adds for each byte value: five for most control bytes. */
  private static byte[] escapeTable() {
    byte[] added = new byte[1 << Byte.SIZE];
    Arrays.fill(added, 0, ' ', (byte) 5);
    "\b\t\n\f\r\"\\".chars().forEach(shortForm -> added[shortForm] = 1);
    return added;
  }

  /** Decodes in steps, so that a large value is not copied. */
  private static boolean isUtf8(byte[] bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer input = ByteBuffer.wrap(bytes);
    CharBuffer step = CharBuffer.allocate(Math.min(bytes.length, DECODED_CHARS));
    CoderResult result;
    do {
      result = decoder.decode(input, step.clear(), true);
    } while (result.isOverflow());
    return !result.isError();
  }

  static final class Writer extends ValueSerializer<Bytes> {
    @Override
    public void serialize(Bytes bytes, JsonGenerator json, SerializationContext context) {
      bytes.write(json);
    }
  }

  /**
   * Checks eight bytes at a time: most keys and values are ASCII, and a scan checks each of them.
   */
  private static boolean isAscii(byte[] bytes) {
    int i = 0;
    for (; i <= bytes.length - Long.BYTES; i += Long.BYTES) {
      if (((long) LONGS.get(bytes, i) & HIGH_BITS) != 0) {
        return false;
      }
    }
    for (; i < bytes.length; i++) {
      if (bytes[i] < 0) {
        return false;
      }
    }
    return true;
  }

  public static final class Reader extends ValueDeserializer<Bytes> {
    private static final String EXPECTED =
        "This must be a string, or an object with the one field base64.";

    @Override
    public Bytes deserialize(JsonParser json, DeserializationContext context) {
      if (json.currentToken() == JsonToken.VALUE_STRING) {
        return new Bytes(Utf8StringCollector.read(json), false);
      }
      require(json.currentToken() == JsonToken.START_OBJECT);
      require(json.nextToken() == JsonToken.PROPERTY_NAME && json.currentName().equals(BASE64));
      require(json.nextToken() == JsonToken.VALUE_STRING);
      byte[] bytes = base64(Utf8StringCollector.read(json));
      require(json.nextToken() == JsonToken.END_OBJECT);
      return new Bytes(bytes, false);
    }

    private static void require(boolean holds) {
      if (!holds) {
        throw StoreErrors.malformed("", EXPECTED);
      }
    }

    private static byte[] base64(byte[] text) {
      try {
        return Base64.getDecoder().decode(text);
      } catch (IllegalArgumentException _) {
        throw StoreErrors.malformed("", "This is not base64.");
      }
    }
  }
}
