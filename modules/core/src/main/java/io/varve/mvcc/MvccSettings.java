package io.varve.mvcc;

import io.varve.log.LogRetention;
import io.varve.memtable.MemTableLimits;
import io.varve.model.api.Durability;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.TemporaryKeys;
import io.varve.mvcc.cache.CacheLimits;
import io.varve.mvcc.holds.HoldLimits;
import io.varve.mvcc.idempotency.IdempotencyLimits;
import io.varve.mvcc.recovery.CommitLogOptions;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Settings of an {@link MvccStore}.
 *
 * @param directory where the file SYNCED lives; the parent of the engine's own directory
 * @param durability the durability level of acknowledged commits
 * @param limits how much the store may hold
 * @param history how much of its past the store keeps
 * @param acceptDataLoss open for writing although synced commits are missing
 * @param revisionBlock revisions reserved at a time; a crash may skip up to this many revisions
 * @param logs the location and replication of the commit log
 */
public record MvccSettings(
    Path directory,
    Durability durability,
    Limits limits,
    History history,
    boolean acceptDataLoss,
    long revisionBlock,
    CommitLogOptions logs) {
  /** The default of {@link #revisionBlock}. */
  private static final long REVISION_BLOCK = 1L << 20;

  private static final long MEBIBYTE = 1L << 20;

  /**
   * How much a store may hold.
   *
   * @param memTables how large unflushed data may grow
   * @param cache how large the read cache may grow
   * @param idempotency how many idempotency records may be stored
   * @param holds how many revisions may be held, and for how long
   */
  public record Limits(
      MemTableLimits memTables,
      CacheLimits cache,
      IdempotencyLimits idempotency,
      HoldLimits holds) {
    private Limits replacing(Object changed) {
      return new Limits(
          changed instanceof MemTableLimits other ? other : memTables,
          changed instanceof CacheLimits other ? other : cache,
          changed instanceof IdempotencyLimits other ? other : idempotency,
          changed instanceof HoldLimits other ? other : holds);
    }
  }

  /**
   * How much of its past a store keeps.
   *
   * @param retention the settings that decide which superseded versions are kept
   * @param log how much of the log stays
   * @param temporaryKeys the keys that keep-versions does not retain once they are deleted
   */
  public record History(RetentionPolicy retention, LogRetention log, TemporaryKeys temporaryKeys) {
    private History replacing(Object changed) {
      return new History(
          changed instanceof RetentionPolicy other ? other : retention,
          changed instanceof LogRetention other ? other : log,
          changed instanceof TemporaryKeys other ? other : temporaryKeys);
    }
  }

  /** The defaults of the service, but with a small read cache, for a store in {@code directory}. */
  public static MvccSettings defaults(Path directory) {
    var memTables = new MemTableLimits(64 * MEBIBYTE, 1_000_000, 256 * MEBIBYTE);
    var log = new LogRetention(Duration.ofHours(1), 1L << 30);
    return new MvccSettings(
        directory,
        Durability.SYNC_ON_COMMIT,
        new Limits(
            memTables,
            new CacheLimits(64 * MEBIBYTE, null),
            IdempotencyLimits.DEFAULTS,
            HoldLimits.DEFAULTS),
        new History(RetentionPolicy.DEFAULTS, log, TemporaryKeys.NONE),
        false,
        REVISION_BLOCK,
        CommitLogOptions.in(directory.resolve("log")));
  }

  /** Whether the store belongs to a node of a cluster. */
  boolean isReplica() {
    return logs.replication() != null;
  }

  public MvccSettings with(Durability changed) {
    return replacing(changed);
  }

  public MvccSettings with(MemTableLimits changed) {
    return replacing(limits.replacing(changed));
  }

  /** These settings with one retention for all keys. */
  public MvccSettings with(Retention changed) {
    return with(RetentionPolicy.of(changed));
  }

  public MvccSettings with(RetentionPolicy changed) {
    return replacing(history.replacing(changed));
  }

  public MvccSettings with(LogRetention changed) {
    return replacing(history.replacing(changed));
  }

  public MvccSettings with(IdempotencyLimits changed) {
    return replacing(limits.replacing(changed));
  }

  public MvccSettings with(HoldLimits changed) {
    return replacing(limits.replacing(changed));
  }

  public MvccSettings with(CommitLogOptions changed) {
    return replacing(changed);
  }

  public MvccSettings with(TemporaryKeys changed) {
    return replacing(history.replacing(changed));
  }

  public MvccSettings with(CacheLimits changed) {
    return replacing(limits.replacing(changed));
  }

  /** These settings, with a read cache of this many bytes. */
  public MvccSettings withCacheMaxBytes(long changed) {
    return with(new CacheLimits(changed, null));
  }

  /**
   * These settings, with the decision whether a store opens for writing although synced commits are
   * missing.
   */
  public MvccSettings withAcceptDataLoss(boolean changed) {
    return replacing(changed);
  }

  /** These settings, with this many revisions reserved at a time. */
  public MvccSettings withRevisionBlock(long changed) {
    return replacing(changed);
  }

  /** Replaces the one component that has the type of {@code changed}. */
  private MvccSettings replacing(Object changed) {
    return new MvccSettings(
        directory,
        changed instanceof Durability other ? other : durability,
        changed instanceof Limits other ? other : limits,
        changed instanceof History other ? other : history,
        changed instanceof Boolean other ? other : acceptDataLoss,
        changed instanceof Long other ? other : revisionBlock,
        changed instanceof CommitLogOptions other ? other : logs);
  }
}
