package io.varve.backpressure;

import io.varve.backpressure.WriteAdmission.Admitted;
import io.varve.model.LimitErrors;
import io.varve.model.api.StoreException;
import io.varve.model.history.RetentionPolicy;
import java.util.function.Supplier;

/**
 * Decides which writes are admitted, by the free disk space and the state of the engine. Has no
 * state and no side effects.
 *
 * @param reserveBytes the bytes that must stay free on the disk, at most an eighth of the disk
 * @param maxStoreBytes the size that the store may reach; 0 for no limit
 * @param level0Slow files at level 0 from which writers are delayed
 * @param level0Stop files at level 0 from which writers are refused
 * @param compactionSlowBytes the bytes waiting for compaction from which writers are delayed
 * @param compactionStopBytes the bytes waiting for compaction from which writers are refused
 */
public record WriteRules(
    long reserveBytes,
    long maxStoreBytes,
    long level0Slow,
    long level0Stop,
    long compactionSlowBytes,
    long compactionStopBytes) {
  /*
   * Disk space. What matters is not what is free now, but what will be free once all admitted
   * writes are on disk: unflushed data is still to come. Below the reserve only deletes and the shares of folders are
   * admitted, and below half of the reserve no write is admitted. That half is kept for flushes and
   * a compaction under way, which free space. An alarm ends by itself a quarter above where it
   * began, so that the alarm does not turn on and off repeatedly.
   *
   * A compaction of level 0 rewrites all of level 0 at once, and frees no space before it is done.
   * If the engine is behind, that compaction needs more than a quarter of the reserve, and the
   * excess must be free as well. Otherwise the compaction fills the disk, together with a flush and
   * another compaction, and the engine fails.
   *
   * The limit on the size of the store never refuses deletes, since there is still free disk space.
   * Its alarm ends at 85 % of the limit.
   *
   * History is given up before either alarm: from 90 % of the limit down to 80 %, and from two
   * reserves of free space up to three.
   *
   * The engine. A read looks into each file at level 0, and compaction that is too far behind never
   * catches up. The bytes written in a second are therefore limited, increasingly so as the backlog
   * grows, and writers are finally refused. A delay for each commit would hardly slow the load that
   * causes the backlog, and would nearly stop all small writers.
   * The thresholds of RocksDB's own stalls are set far higher, because such a
   * stall would begin abruptly and would hold up the log. The delays hold a saturated store right at
   * a threshold, so the alarm ends only a fifth below that threshold.
   *
   * Prune. Writers can add history faster than prune removes it. Above the size limit of history,
   * the bytes written in a second are therefore limited, and the limit halves whenever the backlog
   * doubles. Writes are not refused, and wait only in proportion to their size, because a backlog also arises when
   * the size limit is lowered, and a light load must not suffer from that.
   */
  private static final int CLEAR_NUMERATOR = 5;
  private static final int CLEAR_DENOMINATOR = 4;
  private static final double QUOTA_CLEARED = 0.85;
  private static final double QUOTA_TIGHT = 0.9;
  private static final double QUOTA_RELIEVED = 0.8;
  private static final int RESERVES_TIGHT = 2;
  private static final int RESERVES_RELIEVED = 3;

  /**
   * By default, history may take the size of the disk, and the size limit of the store, divided by
   * this number.
   */
  private static final int SHARE_OF_HISTORY = 4;

  /** The reserve is at most the size of the disk divided by this number. */
  private static final int MAX_SHARE_OF_DISK = 8;

  /** A compaction of level 0 may use the size of the reserve divided by this number. */
  private static final int SHARE_OF_LEVEL_0 = 4;

  /**
   * The number of copies of a write that the disk holds temporarily; see {@link #capacityBytes}.
   */
  private static final int COPIES = 3;

  /** Writes may pass the reserve, or the size limit, by its size divided by this number. */
  private static final int OVERSHOOT = 8;

  /** The backlog of prune from which writes are limited to {@link #MAX_BYTES_PER_SECOND}. */
  private static final long PRUNE_SLOW_BYTES = 512L << 20;

  private static final long MAX_BYTES_PER_SECOND = 32L << 20;
  private static final long MIN_BYTES_PER_SECOND = 2L << 20;

  /** The rate falls with this power of the room that is left before writes are refused. */
  private static final int RATE_EXPONENT = 4;

  private static final long LAST_BYTES_PER_SECOND = 32L << 10;
  private static final long STALL_RETRY_MS = 5_000;

  /** Returns the rules for these bounds on space, with the usual thresholds of the engine. */
  public static WriteRules of(long reserveBytes, long maxStoreBytes) {
    return new WriteRules(reserveBytes, maxStoreBytes, 64, 256, 16L << 30, 64L << 30);
  }

  /** Why writes are delayed or refused. */
  public enum Alarm {
    NONE,
    /** The disk is nearly full. */
    DISK,
    /** The store has reached its size limit. */
    QUOTA,
    /** Prune, or the compactions of the storage engine, do not keep up with the writes. */
    STALL;

    /** Whether writes are refused for lack of space. */
    public boolean isFull() {
      return this == DISK || this == QUOTA;
    }
  }

  /**
   * The readings on which a verdict is based.
   *
   * @param pendingBytes the bytes that were admitted and are still to be written
   * @param level0CompactionBytes the bytes that a compaction of level 0 writes before it frees any
   *     space
   * @param compactionBytes the bytes waiting for compaction
   * @param pruneBacklogBytes the bytes of history above its size limit that are waiting for prune
   */
  public record Reading(
      long freeBytes,
      long diskBytes,
      long pendingBytes,
      long storeBytes,
      long level0Files,
      long level0CompactionBytes,
      long compactionBytes,
      long pruneBacklogBytes) {
    /** Whether the backlog of prune is large enough to limit the rate of writes. */
    public boolean isPruneBehind() {
      return pruneBacklogBytes >= PRUNE_SLOW_BYTES;
    }

    /** Returns these readings with the space of another disk. */
    public Reading onDisk(long otherFreeBytes, long otherDiskBytes) {
      return new Reading(
          otherFreeBytes,
          otherDiskBytes,
          pendingBytes,
          storeBytes,
          level0Files,
          level0CompactionBytes,
          compactionBytes,
          pruneBacklogBytes);
    }
  }

  /**
   * A decision on writes.
   *
   * @param alarm why writes are delayed or refused
   * @param policy the policy that applies to writers
   */
  public record Verdict(Alarm alarm, WriteAdmission.Policy policy) {
    public static final Verdict OK = new Verdict(Alarm.NONE, WriteAdmission.Policy.OPEN);

    private Verdict(Alarm alarm, Admitted admitted, Supplier<StoreException> refusal) {
      this(alarm, new WriteAdmission.Policy(admitted, refusal));
    }
  }

  /** The reserve in force on a disk of this size. */
  public long reserveBytes(long diskBytes) {
    return Math.min(reserveBytes, diskBytes / MAX_SHARE_OF_DISK);
  }

  /**
   * Returns how many bytes of writes the disk has space for before the next check, whatever the
   * verdict is. Each write is stored three times: in the commit log, in an SST file, and once more
   * by a compaction. A fast writer thus raises an alarm before it takes much of the {@linkplain
   * #lastReserveBytes space that stays for the others}.
   */
  public long capacityBytes(Reading reading) {
    long reserve = reserveBytes(reading.diskBytes());
    long left = reading.freeBytes() - claimedBytes(reading, reserve);
    long onDisk = left - reserve + reserve / OVERSHOOT;
    long inQuota =
        maxStoreBytes + maxStoreBytes / OVERSHOOT - reading.storeBytes() - reading.pendingBytes();
    return Math.max(0, (maxStoreBytes > 0 ? Math.min(onDisk, inQuota) : onDisk) / COPIES);
  }

  /**
   * Returns how many bytes may be written in a second, or {@link Long#MAX_VALUE} if prune and
   * compaction keep up.
   */
  public long maxBytesPerSecond(Reading reading) {
    long rate = WriteThrottle.UNLIMITED;
    if (reading.isPruneBehind()) {
      long byPrune = MAX_BYTES_PER_SECOND * PRUNE_SLOW_BYTES / reading.pruneBacklogBytes();
      rate = Math.max(MIN_BYTES_PER_SECOND, byPrune);
    }
    double stall = Math.min(1, stall(reading));
    long byCompaction = Math.round(MAX_BYTES_PER_SECOND * Math.pow(1 - stall, RATE_EXPONENT));
    return stall > 0 ? Math.min(rate, Math.max(LAST_BYTES_PER_SECOND, byCompaction)) : rate;
  }

  /**
   * Returns how many bytes locks, workers and {@linkplain FolderShares light folders} may still
   * write during an alarm. These writes may let the data exceed the size limit of the store by a
   * quarter. The commit log does not count toward that size, because the log is trimmed during an
   * alarm. An eighth of the disk's reserve is kept for deletes alone.
   */
  public long lastReserveBytes(Reading reading, long transientBytes) {
    long reserve = reserveBytes(reading.diskBytes());
    long onDisk =
        (reading.freeBytes() - reading.pendingBytes() - threshold(reserve / 2, true)) / COPIES;
    long dataBytes = reading.storeBytes() - transientBytes + reading.pendingBytes();
    long inQuota = maxStoreBytes > 0 ? threshold(maxStoreBytes, true) - dataBytes : Long.MAX_VALUE;
    return Math.max(0, Math.min(onDisk, inQuota));
  }

  /** Returns the default limit on the bytes of history for a disk of this size. */
  public long defaultMaxHistoryBytes(long diskBytes) {
    long space = maxStoreBytes > 0 ? Math.min(maxStoreBytes, diskBytes) : diskBytes;
    return Math.clamp(space / SHARE_OF_HISTORY, 1, RetentionPolicy.DEFAULT_MAX_HISTORY_BYTES);
  }

  /**
   * Returns by how many bytes the store should shrink because an alarm is active or about to start,
   * or 0.
   */
  public long excessBytes(Alarm alarm, Reading reading) {
    long reserve = reserveBytes(reading.diskBytes());
    long left = reading.freeBytes() - claimedBytes(reading, reserve);
    long byDisk = left < RESERVES_TIGHT * reserve ? RESERVES_RELIEVED * reserve - left : 0;
    long used = reading.storeBytes() + reading.pendingBytes();
    boolean isTight =
        maxStoreBytes > 0 && (alarm == Alarm.QUOTA || used >= maxStoreBytes * QUOTA_TIGHT);
    return Math.max(byDisk, isTight ? used - (long) (maxStoreBytes * QUOTA_RELIEVED) : 0);
  }

  /** Returns by how many bytes the store may grow before it has {@link #excessBytes}. */
  public long headroomBytes(Reading reading) {
    long reserve = reserveBytes(reading.diskBytes());
    long onDisk = reading.freeBytes() - claimedBytes(reading, reserve) - RESERVES_TIGHT * reserve;
    long inQuota =
        (long) (maxStoreBytes * QUOTA_TIGHT) - reading.storeBytes() - reading.pendingBytes();
    return Math.max(0, maxStoreBytes > 0 ? Math.min(onDisk, inQuota) : onDisk);
  }

  /** Returns the new verdict, given the previous verdict {@code before}. */
  public Verdict evaluate(Verdict before, Reading reading) {
    Admitted byDisk = byDisk(before, reading);
    if (byDisk != Admitted.ALL) {
      long reserve = reserveBytes(reading.diskBytes());
      return new Verdict(
          Alarm.DISK,
          byDisk,
          () -> LimitErrors.diskFull(reading.freeBytes(), claimedBytes(reading, reserve), reserve));
    }
    long used = reading.storeBytes() + reading.pendingBytes();
    double cleared = maxStoreBytes * QUOTA_CLEARED;
    if (maxStoreBytes > 0 && used >= (before.alarm() == Alarm.QUOTA ? cleared : maxStoreBytes)) {
      return new Verdict(
          Alarm.QUOTA,
          Admitted.DELETES,
          () -> LimitErrors.storeFull(used, maxStoreBytes, (long) cleared));
    }
    return byBacklog(before, reading);
  }

  /** Returns 0 while compaction keeps up, and 1 or more once writers are refused. */
  private double stall(Reading reading) {
    return Math.max(
        share(reading.level0Files(), level0Slow, level0Stop),
        share(reading.compactionBytes(), compactionSlowBytes, compactionStopBytes));
  }

  private Verdict byBacklog(Verdict before, Reading reading) {
    double stall = stall(reading);
    if (stall >= 1) {
      return new Verdict(
          Alarm.STALL,
          Admitted.NONE,
          () ->
              LimitErrors.compactionBehind(
                  reading.level0Files(), reading.compactionBytes(), STALL_RETRY_MS));
    }
    boolean isStillBehind =
        before.alarm() == Alarm.STALL
            && (threshold(reading.level0Files(), true) > level0Slow
                || threshold(reading.compactionBytes(), true) > compactionSlowBytes);
    return stall > 0 || isStillBehind || reading.isPruneBehind()
        ? new Verdict(Alarm.STALL, WriteAdmission.Policy.OPEN)
        : Verdict.OK;
  }

  private Admitted byDisk(Verdict before, Reading reading) {
    long reserve = reserveBytes(reading.diskBytes());
    Admitted was = before.alarm() == Alarm.DISK ? before.policy().admitted() : Admitted.ALL;
    if (reading.freeBytes() - reading.pendingBytes()
        < threshold(reserve / 2, was == Admitted.NONE)) {
      return Admitted.NONE;
    }
    long left = reading.freeBytes() - claimedBytes(reading, reserve);
    return left < threshold(reserve, was != Admitted.ALL) ? Admitted.DELETES : Admitted.ALL;
  }

  /**
   * Returns the bytes that are still to be written, plus the bytes that a compaction of level 0
   * needs beyond its share of the reserve.
   */
  private static long claimedBytes(Reading reading, long reserve) {
    long pending = reading.pendingBytes();
    long compaction = reading.level0CompactionBytes() + pending; // which will be at level 0 by then
    return pending + Math.max(0, compaction - reserve / SHARE_OF_LEVEL_0);
  }

  private static long threshold(long bytes, boolean isRaised) {
    return isRaised ? bytes / CLEAR_DENOMINATOR * CLEAR_NUMERATOR : bytes;
  }

  /**
   * Returns the position of a value between two bounds: 0 at or below the lower bound, and 1 or
   * more at or above the upper bound.
   */
  private static double share(long value, long from, long to) {
    return Math.max(0, (double) (value - from) / (to - from));
  }
}
