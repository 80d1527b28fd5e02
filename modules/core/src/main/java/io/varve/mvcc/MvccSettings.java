package io.varve.mvcc;

import io.varve.log.LogRetention;
import io.varve.memtable.MemTableLimits;
import io.varve.model.api.Durability;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.TemporaryKeys;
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
 * @param memTableLimits how large unflushed data may grow
 * @param cacheMaxBytes heap bytes of the read cache
 * @param retention the settings that decide which superseded versions are kept
 * @param log how much of the log stays
 * @param acceptDataLoss open for writing although synced commits are missing
 * @param idempotencyLimits how many idempotency records may be stored
 * @param holds how many revisions may be held, and for how long
 * @param revisionBlock revisions reserved at a time; a crash may skip up to this many revisions
 * @param logs the location and replication of the commit log
 * @param temporaryKeys the keys that keep-versions does not retain once they are deleted
 */
public record MvccSettings(
    Path directory,
    Durability durability,
    MemTableLimits memTableLimits,
    long cacheMaxBytes,
    RetentionPolicy retention,
    LogRetention log,
    boolean acceptDataLoss,
    IdempotencyLimits idempotencyLimits,
    HoldLimits holds,
    long revisionBlock,
    CommitLogOptions logs,
    TemporaryKeys temporaryKeys) {
  /** The default of {@link #revisionBlock}. */
  public static final long REVISION_BLOCK = 1L << 20;

  private static final long MEBIBYTE = 1L << 20;

  /**
   * Settings with the default limits of idempotency records and holds, and the log in the
   * directory.
   */
  public MvccSettings(
      Path directory,
      Durability durability,
      MemTableLimits memTableLimits,
      long cacheMaxBytes,
      RetentionPolicy retention,
      LogRetention log,
      boolean acceptDataLoss,
      long revisionBlock) {
    this(
        directory,
        durability,
        memTableLimits,
        cacheMaxBytes,
        retention,
        log,
        acceptDataLoss,
        IdempotencyLimits.DEFAULTS,
        HoldLimits.DEFAULTS,
        revisionBlock,
        CommitLogOptions.in(directory.resolve("log")),
        TemporaryKeys.NONE);
  }

  /** The defaults of the service, for a store in {@code directory}. */
  public static MvccSettings defaults(Path directory) {
    return new MvccSettings(
        directory,
        Durability.SYNC_ON_COMMIT,
        new MemTableLimits(64 * MEBIBYTE, 1_000_000, 256 * MEBIBYTE),
        64 * MEBIBYTE,
        RetentionPolicy.DEFAULTS,
        new LogRetention(Duration.ofHours(1), 1L << 30),
        false,
        REVISION_BLOCK);
  }

  /** Whether the store belongs to a node of a cluster. */
  boolean isReplica() {
    return logs.replication() != null;
  }

  public MvccSettings with(Durability changed) {
    return replacing(changed);
  }

  public MvccSettings with(MemTableLimits changed) {
    return replacing(changed);
  }

  /** These settings with one retention for all keys. */
  public MvccSettings with(Retention changed) {
    return with(RetentionPolicy.of(changed));
  }

  public MvccSettings with(RetentionPolicy changed) {
    return replacing(changed);
  }

  public MvccSettings with(LogRetention changed) {
    return replacing(changed);
  }

  public MvccSettings with(IdempotencyLimits changed) {
    return replacing(changed);
  }

  public MvccSettings with(HoldLimits changed) {
    return replacing(changed);
  }

  public MvccSettings with(CommitLogOptions changed) {
    return replacing(changed);
  }

  public MvccSettings with(TemporaryKeys changed) {
    return replacing(changed);
  }

  /** These settings, with a read cache of this many heap bytes. */
  public MvccSettings withCacheMaxBytes(long changed) {
    return replacing(changed);
  }

  /**
   * These settings, with the decision whether a store opens for writing although synced commits are
   * missing.
   */
  public MvccSettings withAcceptDataLoss(boolean changed) {
    return replacing(changed);
  }

  /** Replaces the one component that has the type of {@code changed}. */
  private MvccSettings replacing(Object changed) {
    return new MvccSettings(
        directory,
        changed instanceof Durability other ? other : durability,
        changed instanceof MemTableLimits other ? other : memTableLimits,
        changed instanceof Long other ? other : cacheMaxBytes,
        changed instanceof RetentionPolicy other ? other : retention,
        changed instanceof LogRetention other ? other : log,
        changed instanceof Boolean other ? other : acceptDataLoss,
        changed instanceof IdempotencyLimits other ? other : idempotencyLimits,
        changed instanceof HoldLimits other ? other : holds,
        revisionBlock,
        changed instanceof CommitLogOptions other ? other : logs,
        changed instanceof TemporaryKeys other ? other : temporaryKeys);
  }
}
