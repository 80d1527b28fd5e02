package io.varve.migration;

import static java.util.Objects.requireNonNull;

import io.varve.log.CommitLog;
import io.varve.log.LogIdentity;
import io.varve.log.LogListener;
import io.varve.log.LogRecord;
import io.varve.log.codec.LogRecordCodec;
import io.varve.log.file.LogDirectory;
import io.varve.log.segment.LogSettings;
import io.varve.log.segment.LogThreads;
import io.varve.log.segment.SegmentedCommitLog;
import io.varve.model.StoreErrors;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageIterator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/**
 * Moves the commit log of Varve 0.1.0 from a column family to log files. Each row of that column
 * family is a log record under its revision. All other rows of format 2 are valid in format 3.
 */
record LogFamilyMigration(OlderStore store) implements Migration {
  /*
   * Raising the format is the commit point. Before it, the column family is the log, and the files
   * are written from the beginning. After it, the column family is only dropped. Varve 0.2.0 and
   * a restore also raise the format and leave the column family, whose values no erasure reaches.
   */
  private static final int BATCH_BYTES = 1 << 20;

  /** The first format that keeps the commit log in files. */
  private static final int LOG_FILES = 3;

  /**
   * The records that follow each other without a gap, from the flushed revision or an earlier one.
   *
   * @param base the revision before the first record
   * @param end the revision of the last record; equals {@code base} if there is no record
   * @param isWhole whether no commit above {@code end} is known to be missing
   */
  private record Chain(long base, long end, boolean isWhole) {}

  /** Drops the column family once it is no longer the log. */
  record Drop(OlderStore store) implements Migration {
    @Override
    public boolean isDue() {
      return store.engine().hasRetiredFamily();
    }

    @Override
    public void run() {
      store.engine().dropRetiredFamily();
    }
  }

  @Override
  public boolean isDue() {
    return store.engine().hasRetiredFamily() && !store.raiseFormatTo(LOG_FILES).isEmpty();
  }

  /** The log in a checkpoint may have later commits, which must not be replayed. */
  @Override
  public void run() {
    MvccSettings settings = store.settings();
    if (settings != null) {
      move(settings, store.clock());
    }
    store.storage().write(store.raiseFormatTo(LOG_FILES));
  }

  boolean hasUnflushedCommits() {
    if (!isDue()) {
      return false;
    }
    try (StorageIterator rows = store.engine().iterateRetiredFamily()) {
      rows.seek(MetaRow.longs(flushed() + 1));
      return rows.valid();
    }
  }

  private long flushed() {
    return ConversionState.read(store.storage()).table().flushed();
  }

  private void move(MvccSettings settings, InstantSource clock) {
    StoreMeta meta = new StoreMeta(store.storage());
    Chain chain = findChain();
    if (!chain.isWhole()) {
      if (!settings.acceptDataLoss()) {
        throw StoreErrors.corruptedWithAlternative(
            "commits after revision %s are missing in its log.".formatted(chain.end()),
            StoreErrors.ACCEPT_LOSS);
      }
      // The start then records the revisions up to the ceiling as lost.
      meta.writeCeiling(new StoreMeta.Ceiling(meta.ceiling().revision(), true));
    }
    try {
      write(
          chain,
          new LogIdentity(requireNonNull(meta.storeId()), meta.log().id()),
          settings.logs(),
          clock);
    } catch (IOException e) {
      throw StoreErrors.io("create the log", String.valueOf(e.getMessage()), e);
    }
    meta.markLogCreated(meta.log());
  }

  private Chain findChain() {
    long flushed = flushed();
    long base = flushed;
    long last = -1;
    try (StorageIterator rows = store.engine().iterateRetiredFamily()) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        LogRecord next = read(rows);
        if (next.previous() != last) {
          if (next.previous() > flushed) {
            return last < flushed
                ? new Chain(flushed, flushed, false)
                : new Chain(base, last, false);
          }
          base = next.previous(); // the commits that are missing before it are flushed
        }
        last = next.revision();
      }
    }
    return last < flushed ? new Chain(flushed, flushed, last < 0) : new Chain(base, last, true);
  }

  private void write(Chain chain, LogIdentity identity, CommitLogOptions logs, InstantSource clock)
      throws IOException {
    try (LogDirectory.Claim _ = logs.directory().claim(identity, true);
        LogThreads threads = new LogThreads()) {
      logs.directory().delete(identity.directoryName());
      var settings =
          new LogSettings(
              identity,
              logs.segmentBytes(),
              false,
              clock,
              new SecureRandom()::nextLong,
              threads.writer(),
              threads.preparer(),
              LogListener.NONE);
      long baseTimeMs = chain.base() == 0 ? 0 : new TimeIndex(store.storage()).timeOf(chain.base());
      try (CommitLog files =
          SegmentedCommitLog.create(
              logs.directory().open(identity), settings, chain.base(), baseTimeMs)) {
        copy(chain, files);
      }
    }
  }

  private void copy(Chain chain, CommitLog files) {
    try (StorageIterator rows = store.engine().iterateRetiredFamily()) {
      rows.seek(MetaRow.longs(chain.base() + 1));
      long copied = chain.base();
      while (copied < chain.end()) {
        List<LogRecord> batch = new ArrayList<>();
        for (long bytes = 0; bytes < BATCH_BYTES && copied < chain.end(); rows.next()) {
          bytes += rows.valueBytes();
          batch.add(read(rows));
          copied = batch.getLast().revision();
        }
        var _ = files.write(batch);
      }
    }
    var _ = files.sync(chain.end());
  }

  private static LogRecord read(StorageIterator rows) {
    long revision = new MetaRow("log").longOf(rows.key());
    return LogRecordCodec.read(revision, ByteBuffer.wrap(rows.value()));
  }
}
