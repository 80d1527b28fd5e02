package io.varve.txn.event;

/**
 * Isolates commits from the exceptions of a listener, because the event has already happened, and
 * the thread that writes the log must go on. Exceptions go to the thread's uncaught exception
 * handler.
 */
public final class FailSafeListener implements TransactionListener {
  private final TransactionListener next;

  public FailSafeListener(TransactionListener next) {
    this.next = next;
  }

  @Override
  public boolean begun() {
    try {
      return next.begun();
    } catch (RuntimeException e) {
      report(e);
      return false;
    }
  }

  @Override
  public void ended(TransactionEnd end) {
    try {
      next.ended(end);
    } catch (RuntimeException e) {
      report(e);
    }
  }

  private static void report(RuntimeException failure) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
  }
}
