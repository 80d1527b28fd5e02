package io.varve.mvcc.coordination;

/** The states of a job. */
public enum JobState {
  /** The job waits for a worker. */
  READY('R'),
  /** A worker has claimed the job. */
  RUNNING('C'),
  /** The job becomes ready when its delay ends. */
  DELAYED('W'),
  /** The job is a dead letter, which is delivered again only if it is requeued. */
  DEAD('D');

  /** The first byte of the rows of such jobs. */
  final char rowKind;

  JobState(char rowKind) {
    this.rowKind = rowKind;
  }
}
