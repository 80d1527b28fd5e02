package io.varve.web.data;

import io.varve.model.Key;
import io.varve.model.RevisionKey;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;

/**
 * The revision of a commit in an answer that is written before the commit has one.
 *
 * <p>An answer is kept with its commit, so its text is made before the commit. A zero byte stands
 * for the revision, and a byte of 1 for the revision in a key. JSON has these bytes nowhere else:
 * in a string they would be escaped. Once the revision is known, its digits replace them.
 */
public final class PendingRevision {
  /** Stands for the revision in the records that become JSON. */
  public static final long VALUE = -1;

  /** Stands for the revision in a key, see {@link RevisionKey#digits}. */
  static final char KEY_PLACE = 1;

  /** What follows {@link #KEY_PLACE}: the number of the key in its commit. */
  private static final int NUMBER_BYTES = "-000000".length();

  private static final byte PLACE = 0;
  private static final String PLACE_TEXT = "\0";

  private PendingRevision() {}

  /**
   * Returns the response with the revision and the generated keys filled in.
   *
   * @param keys the generated keys; may be empty if all of them end with the revision
   */
  static byte[] fill(byte[] template, long revision, List<Key> keys) {
    byte[] digits = Long.toString(revision).getBytes(StandardCharsets.US_ASCII);
    var filled = new ByteArrayOutputStream(template.length + 4 * digits.length);
    int at = 0;
    while (at < template.length) {
      byte each = template[at++];
      if (each == PLACE) {
        filled.writeBytes(digits);
      } else if (each == KEY_PLACE && !keys.isEmpty()) {
        String number = new String(template, at + 1, NUMBER_BYTES - 1, StandardCharsets.US_ASCII);
        byte[] key = keys.get(Integer.parseInt(number)).array();
        filled.write(key, key.length - RevisionKey.SUFFIX_BYTES, RevisionKey.SUFFIX_BYTES);
        at += NUMBER_BYTES;
      } else if (each == KEY_PLACE) {
        filled.writeBytes(RevisionKey.digits(revision).getBytes(StandardCharsets.US_ASCII));
      } else {
        filled.write(each);
      }
    }
    return filled.toByteArray();
  }

  /** Writes a revision, or the byte that stands for it. */
  public static final class Writer extends ValueSerializer<Long> {
    @Override
    public void serialize(Long revision, JsonGenerator json, SerializationContext context) {
      if (revision == VALUE) {
        json.writeRawValue(PLACE_TEXT);
      } else {
        json.writeNumber(revision);
      }
    }
  }
}
