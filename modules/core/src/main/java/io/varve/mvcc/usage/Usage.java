package io.varve.mvcc.usage;

/**
 * The contents of a range. Bytes are those of the keys and the encoded values, before compression.
 *
 * @param keys the number of live keys
 * @param liveBytes the size of their current versions
 * @param historyBytes the size of the superseded versions and the tombstones
 * @param jobs the number of jobs and dead letters in the queues whose names lie in the range
 * @param jobBytes the size of these jobs
 */
public record Usage(long keys, long liveBytes, long historyBytes, long jobs, long jobBytes) {
  static final Usage NONE = new Usage(0, 0, 0, 0, 0);

  static Usage ofLiveKey(long bytes) {
    return new Usage(1, bytes, 0, 0, 0);
  }

  static Usage ofHistory(long bytes) {
    return new Usage(0, 0, bytes, 0, 0);
  }

  static Usage ofJob(long bytes) {
    return new Usage(0, 0, 0, 1, bytes);
  }

  /** Returns the sum of all sizes. */
  public long bytes() {
    return liveBytes + historyBytes + jobBytes;
  }

  Usage plus(Usage other) {
    return new Usage(
        keys + other.keys,
        liveBytes + other.liveBytes,
        historyBytes + other.historyBytes,
        jobs + other.jobs,
        jobBytes + other.jobBytes);
  }

  Usage times(double factor) {
    return new Usage(
        Math.round(keys * factor),
        Math.round(liveBytes * factor),
        Math.round(historyBytes * factor),
        Math.round(jobs * factor),
        Math.round(jobBytes * factor));
  }

  /** Returns this usage without the negative numbers that corrections of an estimate can leave. */
  Usage atLeastNone() {
    return new Usage(
        Math.max(0, keys),
        Math.max(0, liveBytes),
        Math.max(0, historyBytes),
        Math.max(0, jobs),
        Math.max(0, jobBytes));
  }
}
