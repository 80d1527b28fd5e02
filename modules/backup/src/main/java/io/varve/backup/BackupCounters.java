package io.varve.backup;

import java.util.concurrent.atomic.LongAdder;

/** Counts the work of the backup since the start of the process. Thread-safe. */
public final class BackupCounters {
  final LongAdder uploadedBytes = new LongAdder();
  final LongAdder failures = new LongAdder();
  final LongAdder gaps = new LongAdder();

  BackupCounters() {}

  /** Bytes of the log and of checkpoints that this node has uploaded. */
  public long uploadedBytes() {
    return uploadedBytes.sum();
  }

  /** Attempts to upload the log or a checkpoint, or to list the backup, that have failed. */
  public long failures() {
    return failures.sum();
  }

  /** How often the log was trimmed before its upload. */
  public long gaps() {
    return gaps.sum();
  }
}
