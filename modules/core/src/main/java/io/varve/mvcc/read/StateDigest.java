package io.varve.mvcc.read;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Sha256;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A digest of the content of a store at a revision.
 *
 * <p>The hash is taken over every live key, in order. Integers are big-endian:
 *
 * <pre>
 * | key length, 4 bytes | key | revision of its version, 8 bytes
 * | content type length, 4 bytes, -1 if none | content type, ASCII | value length, 4 bytes | value
 * | expiry in ms since 1970, 8 bytes, if there is one |
 * </pre>
 *
 * <p>Checkpoints store the digest, and nodes of different versions compare it, so the layout must
 * not change.
 *
 * @param keys the number of live keys
 * @param sha256 64 lower-case hexadecimal digits
 */
public record StateDigest(long keys, String sha256) {
  private static final int KEYS_PER_INTERRUPT_CHECK = 1024;

  /** Bounds the memory of a digest: a page exceeds these bytes by at most one entry. */
  private static final ScanOptions PAGE = new ScanOptions(1000, 1 << 20, false);

  /**
   * Computes the digest of what {@code snapshot} shows, flushed or not. No commit may depend on the
   * snapshot. Takes no lock, and throws the same errors as a scan.
   *
   * @param afterPage called after each page of keys; may throw to end the computation
   */
  public static StateDigest of(Snapshot snapshot, Runnable afterPage) {
    snapshot.retentionOnly();
    MessageDigest hash = Sha256.newDigest();
    long keys = 0;
    KeyRange rest = KeyRange.ALL;
    while (rest != null) {
      ScanPage page = snapshot.scan(rest, PAGE);
      for (Entry entry : page.entries()) {
        add(hash, entry.key(), entry.revision().value(), entry.value());
      }
      keys += page.entries().size();
      rest = page.rest();
      afterPage.run();
    }
    return new StateDigest(keys, HexFormat.of().formatHex(hash.digest()));
  }

  /**
   * Computes the digest of the flushed content, which reads everything. Throws {@code
   * STORAGE_CORRUPTED} if a row cannot be read or not all of the revision is flushed, and {@code
   * SHUTTING_DOWN} once the thread is interrupted.
   */
  public static StateDigest of(StorageService storage, Revision revision) {
    requireFlushed(storage, revision);
    MessageDigest hash = Sha256.newDigest();
    long keys = 0;
    try (StorageIterator rows =
        new VersionTables(storage).iterateLive(KeyRange.ALL, revision.value())) {
      FlushedCursor cursor =
          new FlushedCursor(rows, KeyRange.ALL, revision.value(), ScanOptions.first(1));
      for (Key key = cursor.key(); key != null; key = cursor.key()) {
        Value value = cursor.value();
        if (value != null) {
          add(hash, key, cursor.revision(), TtlRenewalResolver.resolveFlushed(storage, key, value));
          if (++keys % KEYS_PER_INTERRUPT_CHECK == 0 && Thread.currentThread().isInterrupted()) {
            throw StoreErrors.shuttingDown();
          }
        }
        cursor.next();
      }
    }
    return new StateDigest(keys, HexFormat.of().formatHex(hash.digest()));
  }

  private static void requireFlushed(StorageService storage, Revision revision) {
    long flushed = VersionedKeyCodec.flushed(storage);
    if (flushed < revision.value()) {
      throw StoreErrors.corrupted(
          "its SST files end at revision " + flushed + ", below " + revision + ".", null);
    }
  }

  private static void add(MessageDigest hash, Key key, long revision, Value value) {
    addSized(hash, key.array());
    hash.update(ByteBuffer.allocate(Long.BYTES).putLong(revision).flip());
    String contentType = value.contentType();
    addSized(hash, contentType == null ? null : contentType.getBytes(StandardCharsets.US_ASCII));
    addSized(hash, value.array());
    if (value.expiresAtMs() != Value.NEVER) {
      hash.update(ByteBuffer.allocate(Long.BYTES).putLong(value.expiresAtMs()).flip());
    }
  }

  private static void addSized(MessageDigest hash, byte @Nullable [] bytes) {
    int length = bytes == null ? -1 : bytes.length;
    hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(length).flip());
    if (bytes != null) {
      hash.update(bytes);
    }
  }
}
