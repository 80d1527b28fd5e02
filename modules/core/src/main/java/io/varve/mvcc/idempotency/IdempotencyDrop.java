package io.varve.mvcc.idempotency;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.clock.ClockGap;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyTable.Rewrite;
import io.varve.mvcc.table.MetaRow;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/** Drops idempotency records before they expire, on an administrator's order. Thread-safe. */
public final class IdempotencyDrop {
  /**
   * The id of the record that orders a drop, and holds the time up to which records are dropped. As
   * an idempotency record, the order reaches every node through the log.
   */
  private static final IdempotencyId DROP_ORDER = IdempotencyId.of("varve", "drop");

  /** How long a node may be away and still follow an order. */
  private static final Duration DROP_ORDER_KEEP = Duration.ofDays(1);

  private final IdempotencyTable table;
  private final InstantSource clock;
  private final ReentrantLock stepping = new ReentrantLock(true);

  /** The commit of the order that {@link #progress} belongs to. */
  @GuardedBy("stepping")
  private long orderRevision;

  @GuardedBy("stepping")
  private Rewrite progress = Rewrite.START;

  public IdempotencyDrop(IdempotencyTable table, InstantSource clock) {
    this.table = table;
    this.clock = clock;
  }

  /** Returns the record whose commit orders all nodes to drop the records above an age. */
  public IdempotencyRecord newOrder(Duration age) {
    CommittedIdempotencyRecord earlier = table.find(DROP_ORDER);
    long upToMs =
        Math.max(
            ClockGap.of(clock).ago(age.toMillis(), clock.millis()),
            earlier == null ? Long.MIN_VALUE : upToMs(earlier));
    return IdempotencyRecord.of(DROP_ORDER, DROP_ORDER_KEEP, MetaRow.longs(upToMs));
  }

  private static long upToMs(CommittedIdempotencyRecord order) {
    return ByteBuffer.wrap(order.record().content()).getLong();
  }

  /**
   * Continues the drop of the newest order that has been flushed. All records before that order
   * have rows. Permanent records always stay.
   *
   * @param mayDrop tells by its content whether the order covers a record
   * @param maxSteps how many steps of 1,000 rows this call may take
   * @return the number of records that this node has dropped for the order so far
   */
  public long resume(Predicate<byte[]> mayDrop, int maxSteps) {
    Rewrite reached = Rewrite.START;
    for (int i = 0; i < maxSteps && !reached.isDone(); i++) {
      stepping.lock();
      try {
        CommittedIdempotencyRecord order = table.findRow(DROP_ORDER);
        if (order == null) {
          break;
        }
        reached = step(order, mayDrop);
      } finally {
        stepping.unlock();
      }
    }
    return reached.deleted();
  }

  @GuardedBy("stepping")
  private Rewrite step(CommittedIdempotencyRecord order, Predicate<byte[]> mayDrop) {
    if (order.revision() != orderRevision) {
      orderRevision = order.revision();
      progress = Rewrite.START;
    }
    if (!progress.isDone()) {
      progress =
          table.rewrite(
              progress,
              stored ->
                  stored.revision() < order.revision()
                          && stored.timeMs() <= upToMs(order)
                          && stored.record().keepMs() != Long.MAX_VALUE
                          && mayDrop.test(stored.record().content())
                      ? null
                      : stored.record().content());
    }
    return progress;
  }
}
