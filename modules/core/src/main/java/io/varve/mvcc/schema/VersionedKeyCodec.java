package io.varve.mvcc.schema;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the {@code versions} column family. Integers are big-endian.
 *
 * <pre>
 * a version:    | user key, each 00 written as 00 FF | 00 00 | inverted revision, 8 bytes |
 * reserved row: | 00 00 | name in ASCII |
 * </pre>
 *
 * <p>The escape keeps the order of user keys and makes the terminator unambiguous; inverting the
 * revision sorts the newest version first, so that a read at a revision is one seek. A user key has
 * at least one byte, so the smallest version row begins with {@code 00 FF} or more and every
 * reserved row sorts below all version rows.
 */
public final class VersionedKeyCodec {
  /**
   * Reserved row: the highest safe point as of the last removal, 8 bytes. The safe point is also
   * stored in {@code meta}. This copy is written in the same ingestion as the removal, so that
   * damage to the engine's WAL cannot separate the safe point from the removal.
   */
  public static final byte[] SAFE_POINT = reserved("floor");

  /** Reserved row: the safe points of all ranges, written with {@link #SAFE_POINT}. */
  public static final byte[] SAFE_POINTS = reserved("floors");

  /** Reserved row: the history has no version above this revision (8 bytes) that is not flushed. */
  public static final byte[] PREPARED = reserved("prepared");

  /** A row key that sorts below every version and above every reserved row. */
  @SuppressWarnings("MutablePublicArray") // a seek target, never written
  public static final byte[] FIRST_VERSION = {0, 1};

  private static final int TERMINATOR_BYTES = 2;
  private static final byte ESCAPE = (byte) 0xFF;

  private VersionedKeyCodec() {}

  /**
   * Returns the row key of {@code key} at {@code revision}. A read at that revision seeks to the
   * same row key.
   */
  public static byte[] encode(Key key, long revision) {
    return encode(0, key, revision);
  }

  /** Returns the row key behind some free bytes. */
  static byte[] encode(int freeBytes, Key key, long revision) {
    byte[] row = prefix(freeBytes, key, Long.BYTES);
    ByteBuffer.wrap(row).putLong(row.length - Long.BYTES, ~revision);
    return row;
  }

  /** Returns a row key below every row of {@code key} and above every row of smaller keys. */
  public static byte[] lowerBound(Key key) {
    return prefix(0, key, 0);
  }

  /** Returns a row key above every row of {@code key} and below every row of larger keys. */
  public static byte[] upperBound(Key key) {
    byte[] bound = prefix(0, key, 0);
    bound[bound.length - 1] = 1;
    return bound;
  }

  /** The first row that a scan of {@code range} may meet. */
  public static byte[] lowerBound(KeyRange range) {
    return range.start() == null ? FIRST_VERSION : lowerBound(range.start());
  }

  /** The first row past a scan of {@code range}, or null where the range has no end. */
  public static byte @Nullable [] upperBound(KeyRange range) {
    return range.end() == null ? null : lowerBound(range.end());
  }

  /**
   * The user key of a version row. Throws {@code STORAGE_CORRUPTED} if the row is not a version
   * row.
   */
  public static Key key(byte[] row) {
    int escapedLength = prefixLength(row) - TERMINATOR_BYTES;
    if (row[escapedLength] != 0 || row[escapedLength + 1] != 0) {
      throw damaged(row);
    }
    byte[] key = new byte[escapedLength];
    int length = 0;
    for (int i = 0; i < escapedLength; i++) {
      key[length++] = row[i];
      if (row[i] == 0 && row[++i] != ESCAPE) {
        throw damaged(row);
      }
    }
    return Key.wrap(length == escapedLength ? key : Arrays.copyOf(key, length));
  }

  /** The user key of any row, or null for a reserved row. */
  public static @Nullable Key userKey(byte[] row) {
    return Arrays.compareUnsigned(row, FIRST_VERSION) < 0 ? null : key(row);
  }

  /** The revision of a version row. Throws {@code STORAGE_CORRUPTED} if the row has no revision. */
  public static long revision(byte[] row) {
    long revision = ~ByteBuffer.wrap(row).getLong(prefixLength(row));
    if (revision < 1 || revision > Revision.MAX_VALUE) {
      throw damaged(row);
    }
    return revision;
  }

  /** The prefix of all rows of the user key of a version row: its {@link #lowerBound(Key)}. */
  public static byte[] prefix(byte[] row) {
    return Arrays.copyOf(row, prefixLength(row));
  }

  /** Whether a position is that of a version, and not a bound. */
  public static boolean hasRevision(byte[] position) {
    int terminator = position.length - Long.BYTES - TERMINATOR_BYTES;
    return terminator > 0 && position[terminator] == 0 && position[terminator + 1] == 0;
  }

  /** Whether two rows are versions of one user key. */
  public static boolean areOfOneKey(byte[] row, byte[] other) {
    int length = row.length - Long.BYTES;
    return row.length == other.length && Arrays.equals(row, 0, length, other, 0, length);
  }

  /** Whether {@code row} belongs to the user key whose {@link #lowerBound(Key)} is given. */
  public static boolean belongsTo(byte[] row, byte[] lowerBound) {
    return row.length == lowerBound.length + Long.BYTES
        && Arrays.equals(row, 0, lowerBound.length, lowerBound, 0, lowerBound.length);
  }

  private static int prefixLength(byte[] row) {
    int length = row.length - Long.BYTES;
    if (length <= TERMINATOR_BYTES) {
      throw damaged(row);
    }
    return length;
  }

  private static RuntimeException damaged(byte[] row) {
    return StoreErrors.corrupted(
        "a row key of " + row.length + " bytes is not a valid version key.", null);
  }

  private static byte[] prefix(int freeBytes, Key key, int extraBytes) {
    byte[] bytes = key.array();
    int zeros = 0;
    for (byte b : bytes) {
      if (b == 0) {
        zeros++;
      }
    }
    byte[] row = new byte[freeBytes + bytes.length + zeros + TERMINATOR_BYTES + extraBytes];
    if (zeros == 0) {
      System.arraycopy(bytes, 0, row, freeBytes, bytes.length);
      return row;
    }
    int at = freeBytes;
    for (byte b : bytes) {
      row[at++] = b;
      if (b == 0) {
        row[at++] = ESCAPE;
      }
    }
    return row;
  }

  private static byte[] reserved(String name) {
    byte[] ascii = name.getBytes(StandardCharsets.US_ASCII);
    byte[] row = new byte[TERMINATOR_BYTES + ascii.length];
    System.arraycopy(ascii, 0, row, TERMINATOR_BYTES, ascii.length);
    return row;
  }

  /** The 8 bytes of a revision in a reserved row. */
  public static byte[] revisionBytes(long revision) {
    return ByteBuffer.allocate(Long.BYTES).putLong(revision).array();
  }

  /**
   * Reads {@link #revisionBytes}; 0 where the row is absent. Throws {@code STORAGE_CORRUPTED} for
   * anything else.
   */
  public static long revisionOf(byte @Nullable [] value) {
    if (value == null) {
      return 0;
    }
    long revision = value.length == Long.BYTES ? ByteBuffer.wrap(value).getLong() : -1;
    if (revision < 0 || revision > Revision.MAX_VALUE) {
      throw StoreErrors.corrupted("a reserved row does not hold a valid revision.", null);
    }
    return revision;
  }

  /** The flushed revision of a store; 0 if nothing was flushed. */
  public static long flushed(StorageService storage) {
    return TableState.read(storage).flushed();
  }
}
