package io.varve.web.data.write;

import io.varve.model.Key;
import io.varve.model.RevisionKey;
import java.io.ByteArrayOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;

/**
 * The placeholder for the revision in a response that is serialized before its commit.
 *
 * <p>A response must be serialized early because it is stored as a part of the commit. A zero byte
 * stands for the revision, and a byte of 1 for the revision in a key. These bytes occur nowhere
 * else in JSON, because a string would escape them. Once the revision is known, its digits replace
 * the placeholders.
 */
public final class RevisionPlaceholder {
  /** Stands for the revision in the records that become JSON. */
  public static final long VALUE = -1;

  /** Stands for the revision in a key, see {@link RevisionKey#digits}. */
  public static final char KEY_MARKER = 1;

  /** The length of the key's number within its commit, which follows {@link #KEY_MARKER}. */
  private static final int NUMBER_BYTES = "-000000".length();

  private static final byte MARKER = 0;
  private static final String MARKER_TEXT = "\0";

  private RevisionPlaceholder() {}

  /**
   * Returns the response with the revision and the generated keys filled in.
   *
   * @param keys the generated keys; may be empty if all of them end with the revision
   */
  static byte[] fill(byte[] template, long revision, List<Key> keys) {
    var filled = new ByteArrayOutputStream(template.length);
    try {
      new FillingStream(filled, revision, keys).write(template);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return filled.toByteArray();
  }

  /** Fills in placeholders like {@link #fill}, for any response length. */
  static final class FillingStream extends FilterOutputStream {
    private final long revision;
    private final List<Key> keys;

    /** The digits so far of a generated key's number; null outside of a generated key. */
    private @Nullable StringBuilder number;

    FillingStream(OutputStream out, long revision, List<Key> keys) {
      super(out);
      this.revision = revision;
      this.keys = keys;
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
      int plainFrom = offset;
      for (int at = offset; at < offset + count; at++) {
        if (number != null || bytes[at] == MARKER || bytes[at] == KEY_MARKER) {
          out.write(bytes, plainFrom, at - plainFrom);
          write(bytes[at]);
          plainFrom = at + 1;
        }
      }
      out.write(bytes, plainFrom, offset + count - plainFrom);
    }

    @Override
    public void write(int one) throws IOException {
      if (number != null) {
        if (number.append((char) one).length() == NUMBER_BYTES) {
          byte[] key = keys.get(Integer.parseInt(number.substring(1))).array();
          out.write(key, key.length - RevisionKey.SUFFIX_BYTES, RevisionKey.SUFFIX_BYTES);
          number = null;
        }
      } else if (one == MARKER) {
        out.write(Long.toString(revision).getBytes(StandardCharsets.US_ASCII));
      } else if (one != KEY_MARKER) {
        out.write(one);
      } else if (keys.isEmpty()) {
        out.write(RevisionKey.digits(revision).getBytes(StandardCharsets.US_ASCII));
      } else {
        number = new StringBuilder();
      }
    }
  }

  /** Writes a revision, or the byte that stands for it. */
  public static final class Writer extends ValueSerializer<Long> {
    @Override
    public void serialize(Long revision, JsonGenerator json, SerializationContext context) {
      if (revision == VALUE) {
        json.writeRawValue(MARKER_TEXT);
      } else {
        json.writeNumber(revision);
      }
    }
  }
}
