package io.varve.cluster;

import org.slf4j.Logger;

/** Logs the failure of a periodic task once, until its message changes. Thread-safe. */
final class RepeatedWarning {
  private final Logger log;
  private volatile String last = "";

  RepeatedWarning(Logger log) {
    this.log = log;
  }

  void log(String message) {
    if (!message.equals(last)) {
      log.warn("{}", message);
      last = message;
    }
  }

  /** Notes that the task has succeeded, so that the next failure is logged. */
  void clear() {
    last = "";
  }
}
