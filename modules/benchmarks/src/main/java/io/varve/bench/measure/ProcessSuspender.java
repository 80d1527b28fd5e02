package io.varve.bench.measure;

import java.io.IOException;

/**
 * Stops processes and continues them, with the signals that are there for it. Where that is not
 * possible it says so once, and everybody runs all the time.
 */
public final class ProcessSuspender {
  private boolean works;

  private ProcessSuspender(boolean works) {
    this.works = works;
  }

  /** For workers that take turns. */
  public static ProcessSuspender takingTurns() {
    return new ProcessSuspender(true);
  }

  /** For a worker that is alone: it never stops. */
  public static ProcessSuspender none() {
    return new ProcessSuspender(false);
  }

  /** Whether processes were frozen so far. */
  public boolean works() {
    return works;
  }

  public void freeze(long pid) {
    signal("-STOP", pid);
  }

  public void thaw(long pid) {
    signal("-CONT", pid);
  }

  private void signal(String signal, long pid) {
    if (!works) {
      return;
    }
    try {
      Process kill =
          new ProcessBuilder("kill", signal, Long.toString(pid))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      // A process that has ended cannot be continued, which whoever asks it notices.
      works = kill.waitFor() == 0 || !signal.equals("-STOP");
    } catch (IOException e) {
      works = false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (!works) {
      System.err.println(
          "Workers cannot be frozen here: what a store does in the background costs the others.");
    }
  }
}
