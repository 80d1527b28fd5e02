package io.varve.mvcc.index;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.log.codec.FieldWriter;
import io.varve.model.Invariant;
import io.varve.model.Key;
import io.varve.mvcc.schema.VersionedKeyCodec;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the sorted entries of a run into chunks. Used by one thread. An entry has these fields of
 * {@link FieldWriter}:
 *
 * <pre>
 * | bytes shared with the key before | rest of the key | 2 x revisions to the end of the run, + 1 for a delete |
 * </pre>
 */
public final class RunWriter {

  /** A search decodes one chunk of each run, even if the run has no key of its range. */
  private static final int CHUNK_BYTES = 8 << 10;

  private final Run run;
  private final BiConsumer<byte[], byte[]> rows;

  private FieldWriter chunk = new FieldWriter();
  private @Nullable Key lastKey;
  private long lastRevision;
  private long entries;

  /** Creates a writer that passes the key and the value of each chunk to {@code rows}. */
  RunWriter(Run run, BiConsumer<byte[], byte[]> rows) {
    this.run = run;
    this.rows = rows;
  }

  /** Adds the entry of a version, and returns the bytes that the entry takes. */
  @CanIgnoreReturnValue
  public int add(Key key, long revision, boolean isDelete) {
    Invariant.check(
        revision <= run.last(), "a run must not end below its entries", revision, run.last());
    // A chunk repeats two keys in full, which must not outweigh its other entries.
    if (chunk.size() >= CHUNK_BYTES + 2 * key.length()) {
      finish();
    }
    int before = chunk.size();
    int mismatch = lastKey == null ? 0 : Arrays.mismatch(lastKey.array(), key.array());
    int shared = mismatch < 0 ? key.length() : mismatch;
    chunk.number(shared).bytes(key.array(), shared);
    chunk.number(2 * (run.last() - revision) + (isDelete ? 1 : 0));
    lastKey = key;
    lastRevision = revision;
    entries++;
    return chunk.size() - before;
  }

  /** Passes on the last chunk. */
  public void finish() {
    if (lastKey != null) {
      rows.accept(run.rowKey(VersionedKeyCodec.encode(lastKey, lastRevision)), chunk.toBytes());
      chunk = new FieldWriter();
      lastKey = null;
    }
  }

  public long entries() {
    return entries;
  }
}
