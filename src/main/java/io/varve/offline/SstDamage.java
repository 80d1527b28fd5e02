package io.varve.offline;

import io.varve.model.Key;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageFile;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.function.Consumer;

/** Describes which keys and revisions the damage of an SST file affects. */
final class SstDamage {

  private SstDamage() {}

  /** Reads {@code file} from both ends up to the damage, and describes the unreadable part. */
  static String describe(RocksDbStorageService storage, StorageFile file) {
    StorageFile.Rows all = file.rows();
    if (all == null) {
      return "No key: this file was left over from an upgrade, and is never read.";
    }
    if (all.family() == ColumnFamily.META) {
      StorageFile.Rows lost = storage.locateDamage(file.name(), all, _ -> {});
      return ("No key. The damage is in the metadata, in the rows from \"%s\" to"
              + " \"%s\". The metadata contains expiries, holds, commit times and"
              + " idempotency records.")
          .formatted(table(lost.first()), table(lost.last()));
    }
    if (all.family() == ColumnFamily.CURRENT) {
      return describeCurrent(storage.locateDamage(file.name(), all, _ -> {}));
    }
    LongSummaryStatistics revisions = new LongSummaryStatistics();
    Consumer<byte[]> note =
        row -> {
          if (VersionedKeyCodec.userKey(row) != null) {
            revisions.accept(VersionedKeyCodec.revision(row));
          }
        };
    StorageFile.Rows lost = storage.locateDamage(file.name(), all, note);
    Key last = VersionedKeyCodec.userKey(lost.last());
    Key first = VersionedKeyCodec.userKey(lost.first());
    String keys =
        last == null
            ? "No key. The damage is in the records of the flushed revision and the"
                + " pruned revision."
            : first == null
                ? "The keys up to \"%s\".".formatted(last)
                : "The keys from \"%s\" to \"%s\".".formatted(first, last);
    return revisions.getCount() == 0
        ? keys + " No version in this file can be read, so their revisions are not known."
        : keys
            + " The readable versions in this file have revisions %s to %s."
                .formatted(revisions.getMin(), revisions.getMax());
  }

  private static String describeCurrent(StorageFile.Rows lost) {
    Key first = CurrentRow.userKey(lost.first());
    Key last = CurrentRow.userKey(lost.last());
    boolean hasJobs =
        Arrays.compareUnsigned(lost.first(), CoordinationTable.upperBound()) < 0 && last == null;
    if (first == null) {
      return hasJobs
          ? "Locks and the jobs of queues, but no key."
          : "No key. The damage is in the record of the flushed revision.";
    }
    return (last == null
            ? "The keys from \"%s\" on.".formatted(first)
            : "The keys from \"%s\" to \"%s\".".formatted(first, last))
        + " This file has current versions."
        + (hasJobs ? " Locks and the jobs of queues may be affected too." : "");
  }

  /** Returns the leading letters of a metadata row, which name its table. */
  private static String table(byte[] row) {
    return new String(row, StandardCharsets.ISO_8859_1).replaceFirst("(?s)[^a-z-].*", "");
  }
}
