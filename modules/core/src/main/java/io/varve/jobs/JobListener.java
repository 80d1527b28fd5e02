package io.varve.jobs;

import java.time.Duration;

/**
 * Receives the events of jobs. Called on the thread of the job: return at once, and never throw.
 */
public interface JobListener {
  JobListener NONE = new JobListener() {};

  default void started(String job) {}

  /** A run has ended, successfully or with an error. */
  default void ended(String job, Duration took, boolean ok) {}

  /** A scheduled run had nothing to do. */
  default void idle(String job) {}

  /** A scheduled run was skipped, since another one was still under way. */
  default void skipped(String job) {}
}
