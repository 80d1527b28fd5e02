package io.varve.mvcc.schema;

import io.varve.log.codec.Varints;
import io.varve.model.Revision;
import io.varve.mvcc.table.Sweep;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;

/**
 * The commits of one second: the last revision of each millisecond that has commits. Not
 * thread-safe.
 *
 * <pre>
 * | last revision of the second, 8 bytes | milliseconds from its commit to the end of the second, varint |
 * then, for each earlier millisecond with commits, newest first:
 * | revisions back, varint | milliseconds back, varint |
 * </pre>
 *
 * <p>A row may end after any revision. The time of that revision and of the revisions below it is
 * then known to the second only. A row of 8 bytes contains no milliseconds at all.
 */
final class TimeIndexRow {
  private static final int MILLISECONDS = 1000;

  /** The millisecond of commits of which only the second is known. */
  private static final int UNKNOWN = -1;

  private static final int MAX_BYTES_PER_MILLISECOND = 10;

  private record Millisecond(int number, long lastRevision) {}

  /** Newest first. Only the oldest may be {@link #UNKNOWN}. */
  private final Deque<Millisecond> milliseconds = new ArrayDeque<>();

  static TimeIndexRow decode(byte[] row) {
    TimeIndexRow second = new TimeIndexRow();
    try {
      ByteBuffer fields = ByteBuffer.wrap(row);
      long revision = new Revision(fields.getLong()).value();
      int number = MILLISECONDS;
      while (fields.hasRemaining()) {
        number = (int) back(number, fields);
        second.milliseconds.add(new Millisecond(number, revision));
        if (!fields.hasRemaining()) {
          return second;
        }
        revision = back(revision, fields);
      }
      second.milliseconds.add(new Millisecond(UNKNOWN, revision));
      return second;
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw TimeIndex.damaged(e);
    }
  }

  private static long back(long from, ByteBuffer fields) {
    long distance = Varints.get(fields);
    if (distance < 1 || distance > from) {
      throw new IllegalArgumentException(
          "A time index row has the delta %s, which must be between 1 and %s."
              .formatted(distance, from));
    }
    return from - distance;
  }

  byte[] encode() {
    ByteBuffer row =
        ByteBuffer.allocate(Long.BYTES + MAX_BYTES_PER_MILLISECOND * milliseconds.size());
    row.putLong(lastRevision());
    Millisecond newer = new Millisecond(MILLISECONDS, lastRevision());
    for (Millisecond millisecond : milliseconds) {
      if (newer.number() < MILLISECONDS) {
        Varints.put(row, newer.lastRevision() - millisecond.lastRevision());
      }
      if (millisecond.number() != UNKNOWN) {
        Varints.put(row, newer.number() - millisecond.number());
      }
      newer = millisecond;
    }
    return Arrays.copyOf(row.array(), row.position());
  }

  /** Adds a commit that is newer than all commits in the row. */
  void add(int millisecond, long revision) {
    Millisecond newest = milliseconds.peek();
    if (newest != null && newest.number() == millisecond) {
      milliseconds.pop();
    }
    milliseconds.push(new Millisecond(millisecond, revision));
  }

  /** Removes the commits above {@code revision}, which is a commit of this second. */
  void removeAbove(long revision) {
    Millisecond newest = milliseconds.pop();
    while (!milliseconds.isEmpty() && milliseconds.element().lastRevision() >= revision) {
      newest = milliseconds.pop();
    }
    milliseconds.push(new Millisecond(newest.number(), Math.min(newest.lastRevision(), revision)));
  }

  /**
   * Removes the milliseconds in which {@code kept} has no revision, and returns whether any
   * millisecond was removed. {@code previous} is the last revision before this second.
   */
  boolean retain(long previous, Sweep.Revisions kept) {
    int before = milliseconds.size();
    long above = previous;
    for (Iterator<Millisecond> all = milliseconds.descendingIterator(); all.hasNext(); ) {
      long upTo = all.next().lastRevision();
      if (!kept.hasAny(above, upTo)) {
        all.remove();
      }
      above = upTo;
    }
    return milliseconds.size() < before;
  }

  boolean isEmpty() {
    return milliseconds.isEmpty();
  }

  long lastRevision() {
    return milliseconds.element().lastRevision();
  }

  /** Returns the last revision known to be committed by the end of a millisecond; 0 if none is. */
  long lastRevisionAt(int millisecond) {
    for (Millisecond candidate : milliseconds) {
      if (candidate.number() != UNKNOWN && candidate.number() <= millisecond) {
        return candidate.lastRevision();
      }
    }
    return 0;
  }

  /** Returns the millisecond of a commit of this second; 0 if it is not known. */
  int millisecondOf(long revision) {
    int found = UNKNOWN;
    for (Millisecond candidate : milliseconds) {
      if (candidate.lastRevision() < revision) {
        break;
      }
      found = candidate.number();
    }
    return Math.max(found, 0);
  }
}
