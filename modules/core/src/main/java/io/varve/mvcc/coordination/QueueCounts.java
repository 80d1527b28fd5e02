package io.varve.mvcc.coordination;

import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.model.Invariant;
import io.varve.model.Value;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The number of jobs of a queue in each state. */
public record QueueCounts(long ready, long running, long delayed, long dead) {

  /** The counts of an empty queue. */
  public static final QueueCounts ZERO = new QueueCounts(0, 0, 0, 0);

  public QueueCounts {
    Invariant.check(
        ready >= 0 && running >= 0 && delayed >= 0 && dead >= 0,
        "a number of jobs must not be negative");
  }

  public static QueueCounts decode(@Nullable Value row) {
    return row == null
        ? ZERO
        : FieldReader.read(
            "the row of a queue",
            ByteBuffer.wrap(row.array()),
            in -> new QueueCounts(in.number(), in.number(), in.number(), in.number()));
  }

  public FieldWriter encode() {
    return new FieldWriter().number(ready).number(running).number(delayed).number(dead);
  }

  /** Returns the number of jobs in one state. */
  public long of(JobState state) {
    return switch (state) {
      case READY -> ready;
      case RUNNING -> running;
      case DELAYED -> delayed;
      case DEAD -> dead;
    };
  }

  /** Returns the number of all jobs, including the dead letters. */
  public long total() {
    return ready + running + delayed + dead;
  }

  /** Returns the counts of two queues together. */
  public QueueCounts plus(QueueCounts other) {
    return new QueueCounts(
        ready + other.ready, running + other.running, delayed + other.delayed, dead + other.dead);
  }

  public QueueCounts plus(JobState state, long jobs) {
    return switch (state) {
      case READY -> new QueueCounts(ready + jobs, running, delayed, dead);
      case RUNNING -> new QueueCounts(ready, running + jobs, delayed, dead);
      case DELAYED -> new QueueCounts(ready, running, delayed + jobs, dead);
      case DEAD -> new QueueCounts(ready, running, delayed, dead + jobs);
    };
  }
}
