package io.varve.mvcc.coordination;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The keys of the rows in the {@link CoordinationTable}. Integers are big-endian.
 *
 * <pre>
 * | A |                          exists once locks or queues have been used
 * | L | lock |                   the {@link Lease} of the holder
 * | Q | queue |                  the {@link QueueCounts}; absent if all are 0
 * | R, C, W or D | job |         the {@link Job}, in the {@link JobState} of that letter
 * | H | job |                    the {@link Lease} of a running job
 * | T | due time, 8 bytes | job | empty; the delayed jobs of all queues in order
 * | v | job |                    the value; last, so that no scan reads its blocks
 *
 * job: | queue | 00 | revision of its id, 8 bytes | number, 4 |
 * </pre>
 */
public final class RowKeys {

  public static final Key IN_USE = Key.of("A");
  public static final Key LOCKS = Key.of("L");
  public static final Key QUEUES = Key.of("Q");
  public static final Key CLAIMS = Key.of("H");
  public static final Key TIMERS = Key.of("T");

  private RowKeys() {}

  public static Key lock(ResourceName lock) {
    return join(LOCKS, lock.key());
  }

  public static Key queue(ResourceName queue) {
    return join(QUEUES, queue.key());
  }

  /** Returns the rows of {@link #LOCKS} or {@link #QUEUES} whose names lie in a range. */
  public static KeyRange named(Key kind, KeyRange names) {
    return new KeyRange(
        join(kind, names.first()),
        names.end() == null ? KeyRange.prefix(kind).end() : join(kind, names.end()));
  }

  /** Returns the prefix of the jobs of a queue in one state. */
  public static Key jobs(JobState state, ResourceName queue) {
    return Key.of(state.rowKind + queue.text() + '\0');
  }

  public static Key job(JobState state, ResourceName queue, JobId id) {
    return ofJob(new byte[] {(byte) state.rowKind}, queue, id);
  }

  public static Key claim(ResourceName queue, JobId id) {
    return ofJob(CLAIMS.array(), queue, id);
  }

  public static Key value(Job job) {
    return ofJob(CoordinationTable.JOB_VALUES.array(), job.queue(), job.id());
  }

  public static Key timer(Job job) {
    return ofJob(timersAt(job.timeMs()), job.queue(), job.id());
  }

  public static KeyRange timersAfter(long timeMs) {
    return new KeyRange(Key.wrap(timersAt(timeMs + 1)), KeyRange.prefix(TIMERS).end());
  }

  private static byte[] timersAt(long timeMs) {
    return ByteBuffer.allocate(1 + Long.BYTES).put(TIMERS.array()).putLong(timeMs).array();
  }

  private static Key ofJob(byte[] head, ResourceName queue, JobId id) {
    byte[] name = queue.key().array();
    return Key.wrap(
        ByteBuffer.allocate(head.length + name.length + 1 + JobId.BYTES)
            .put(head)
            .put(name)
            .put((byte) 0)
            .putLong(id.revision())
            .putInt(id.number())
            .array());
  }

  public static Key join(Key first, Key second) {
    return Key.wrap(
        ByteBuffer.allocate(first.length() + second.length())
            .put(first.array())
            .put(second.array())
            .array());
  }

  /** Returns the name in the row of a lock or a queue. */
  public static ResourceName nameOf(Key row) {
    return name(row, 1, row.length());
  }

  /** Returns the queue in any row of a job. */
  public static ResourceName queueOf(Key row) {
    return name(row, row.startsWith(TIMERS) ? 1 + Long.BYTES : 1, row.length() - 1 - JobId.BYTES);
  }

  private static ResourceName name(Key row, int from, int to) {
    return new ResourceName(new String(row.array(), from, to - from, StandardCharsets.UTF_8));
  }

  public static JobId idOf(Key row) {
    ByteBuffer id = ByteBuffer.wrap(row.array()).position(row.length() - JobId.BYTES);
    return new JobId(id.getLong(), id.getInt());
  }

  public static long dueMsOf(Key timer) {
    return ByteBuffer.wrap(timer.array()).getLong(1);
  }
}
