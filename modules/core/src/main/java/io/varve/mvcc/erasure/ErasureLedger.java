package io.varve.mvcc.erasure;

import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.history.Erasure;
import io.varve.model.status.LostRevisions;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.SafePointTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionWalk;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which versions each erasure has removed, so that a restore can remove them from an
 * older copy of the store (see docs/internals/storage.md). One thread at a time writes. Rows in
 * {@code meta}, with fields of {@link FieldWriter}:
 *
 * <pre>
 * erased/ revision, 8 bytes         | range | last superseding revision | flag: the spared are known
 *                                   | list of lost revisions: above, up to |
 * spared/ revision, 8 bytes, hash, 8 | empty |
 * </pre>
 */
public record ErasureLedger(StorageService storage) {
  /* An older copy may have versions that were pruned before the erasure, so the removed versions cannot be listed. The ledger lists the others, which were current: by a hash of key and revision, because a later erasure must leave no name behind. */

  private static final MetaRow ERASED = new MetaRow("erased/");
  private static final MetaRow SPARED = new MetaRow("spared/");
  private static final int MAX_ERASURES = 10_000;
  private static final int ROWS_PER_WRITE = 10_000;

  /**
   * An erasure, as {@link Erasure} describes it.
   *
   * @param knowsSpared false if prune had removed a part of the state at {@code upTo}
   * @param lost the revisions that the erasing store did not have
   */
  public record Known(
      long revision, KeyRange range, long upTo, boolean knowsSpared, List<LostRevisions> lost) {
    /** Whether the erasing store had the commit of a revision before the erasure. */
    public boolean follows(long commit) {
      return commit <= upTo && lost.stream().noneMatch(gone -> gone.contains(commit));
    }

    private boolean covers(Known other) {
      return revision == other.revision
          || (knowsSpared && follows(other.revision) && KeyRanges.of(range).cover(other.range));
    }
  }

  /**
   * Records a flushed erasure of the store in {@code source}, unless it is known.
   *
   * @param yieldPoint is called between steps, and may let a flush run
   */
  public void record(Erasure erasure, StorageService source, Runnable yieldPoint) {
    boolean isExact = new SafePointTable(source).read().highest(erasure.range()) <= erasure.upTo();
    var added =
        new Known(
            erasure.revision(),
            erasure.range(),
            erasure.upTo(),
            isExact,
            LostRevisionTable.rangesIn(source));
    List<Known> earlier = list();
    if (earlier.stream().anyMatch(known -> known.covers(added))) {
      return;
    }
    var rows = new Rows(storage);
    var walk = new VersionWalk(new VersionTables(source), erasure.range());
    var isSpared = new Spared(source, erasure.upTo());
    Consumer<VersionWalk.Version> spare =
        version -> {
          if (isSpared.test(version)) {
            SPARED.put(rows.withRoom(), sparedKey(added, version), new byte[0]);
          }
        };
    while (walk.step(spare)) {
      yieldPoint.run();
    }
    ERASED.put(rows.withRoom(), ERASED.key(added.revision), encode(added));
    for (int i = 0; i < earlier.size(); i++) {
      if (i <= earlier.size() - MAX_ERASURES || added.covers(earlier.get(i))) {
        long old = earlier.get(i).revision;
        ERASED.delete(rows.withRoom(), ERASED.key(old));
        forEachRow(storage, SPARED, old, old + 1, (key, _) -> SPARED.delete(rows.withRoom(), key));
      }
    }
    rows.write();
  }

  /** Adds the erasures of another store. Returns false if that store has another lineage. */
  public boolean adopt(StorageService other) {
    var theirs = new StoreMeta(other);
    if (theirs.storeId() == null
        || !theirs.lineageId().equals(new StoreMeta(storage).lineageId())) {
      return false;
    }
    var rows = new Rows(storage);
    for (MetaRow kind : List.of(SPARED, ERASED)) {
      forEachRow(other, kind, 0, Long.MAX_VALUE, (key, row) -> kind.put(rows.withRoom(), key, row));
    }
    rows.write();
    long flushed = VersionedKeyCodec.flushed(other);
    new ErasureTable(other)
        .list().stream()
            .filter(erasure -> erasure.revision() <= flushed)
            .forEach(erasure -> record(erasure, other, () -> {}));
    return true;
  }

  /** Returns the erasures, the oldest first, but none that a later erasure covers. */
  public List<Known> list() {
    return ERASED.list(
        storage, (key, row) -> ERASED.decode(row, in -> decode(ERASED.numberIn(key), in)));
  }

  /**
   * Returns the erasures that this store has never had, because a restore went back before them.
   */
  public List<Known> listLost() {
    List<LostRevisions> lost = LostRevisionTable.rangesIn(storage);
    return list().stream()
        .filter(erasure -> lost.stream().anyMatch(gone -> gone.contains(erasure.revision)))
        .toList();
  }

  /** Whether the ledger has the erasure of a revision, or has the ledger of a store that had it. */
  public boolean knows(long revision) {
    return list().stream().anyMatch(known -> known.revision == revision || known.follows(revision));
  }

  /** Whether the value of a version is known to have been current at an erasure. */
  public boolean wasSpared(Known erasure, VersionWalk.Version version) {
    return SPARED.get(storage, sparedKey(erasure, version)) != null;
  }

  private static byte[] sparedKey(Known erasure, VersionWalk.Version version) {
    UUID hash = UUID.nameUUIDFromBytes(VersionedKeyCodec.encode(version.key(), version.revision()));
    return SPARED.key(erasure.revision, hash.getLeastSignificantBits());
  }

  private static byte[] encode(Known erasure) {
    FieldWriter out =
        new FieldWriter().range(erasure.range).number(erasure.upTo).flag(erasure.knowsSpared);
    return out.list(
            erasure.lost, gone -> out.number(gone.above().value()).number(gone.upTo().value()))
        .toBytes();
  }

  private static Known decode(long revision, FieldReader in) {
    return new Known(
        revision,
        in.range(),
        in.number(),
        in.flag(),
        in.list(() -> new LostRevisions(new Revision(in.number()), new Revision(in.number()))));
  }

  private static void forEachRow(
      StorageService source,
      MetaRow kind,
      long from,
      long below,
      BiConsumer<byte[], byte[]> action) {
    try (StorageIterator rows = kind.iterate(source, kind.key(from), kind.key(below))) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        action.accept(rows.key(), rows.value());
      }
    }
  }

  /**
   * Finds the current versions in a walk, and the versions just before them that have the same
   * bytes, such as those of a renewed key.
   */
  private static final class Spared {
    private final StorageService storage;
    private final long upTo;
    private boolean wasSpared;

    Spared(StorageService storage, long upTo) {
      this.storage = storage;
      this.upTo = upTo;
    }

    boolean test(VersionWalk.Version version) {
      Key key = version.key();
      wasSpared =
          !version.isDelete()
              && version.revision() <= upTo
              && (version.successor() > upTo
                  || (wasSpared
                      && Arrays.equals(
                          bytesOf(key, version.revision()), bytesOf(key, version.successor()))));
      return wasSpared;
    }

    private byte @Nullable [] bytesOf(Key key, long revision) {
      Value value = VersionTables.exactly(storage, key, revision);
      if (value != null && value.isRenewal()) {
        value = VersionTables.exactly(storage, key, value.renewedRevision());
      }
      return value == null ? null : value.array();
    }
  }

  /** Writes any number of changes in order, in batches. */
  private static final class Rows {
    private final StorageService storage;
    private StorageBatch batch = new StorageBatch();

    Rows(StorageService storage) {
      this.storage = storage;
    }

    StorageBatch withRoom() {
      if (batch.mutations().size() >= ROWS_PER_WRITE) {
        write();
      }
      return batch;
    }

    void write() {
      batch.writeTo(storage);
      batch = new StorageBatch();
    }
  }
}
