package io.varve.client;

import io.varve.client.lock.HeldLock;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/**
 * A process that takes a lock again and again, and makes fenced writes. It never asks whether it
 * still holds the lock, so that only the store can stop it. It ends with its standard input.
 */
final class LockProgram {
  static final String PREFIX = "contest/";
  static final String LOCK = PREFIX + "lock";
  static final String ACCEPTED = PREFIX + "accepted/";
  static final String REFUSED = PREFIX + "refused/";

  /** A holder that pops a key here puts its token into {@link #STALLED}, and waits for a byte. */
  static final String ORDERS = "orders/";

  static final String STALLED = "stalled";
  static final Duration LEASE = Duration.ofSeconds(2);

  static final int WRITES = 3;
  private static final long PID = ProcessHandle.current().pid();

  private final Semaphore input = new Semaphore(0);
  private final VarveClient varve;

  private LockProgram(URI server) {
    varve = VarveClient.connect(server);
  }

  public static void main(String[] arguments) throws InterruptedException {
    LockProgram program = new LockProgram(URI.create(arguments[0]));
    Thread.ofPlatform().daemon().start(program::readInput);
    while (true) {
      program.holdOnce();
    }
  }

  private void readInput() {
    try {
      while (System.in.read() >= 0) {
        input.release();
      }
    } catch (IOException _) {
      // The test has ended.
    }
    Runtime.getRuntime().halt(0);
  }

  private void holdOnce() throws InterruptedException {
    try (HeldLock held = varve.lock(LOCK).lease(LEASE).owner(Long.toString(PID)).acquire()) {
      VarveValue stamp = VarveValue.text(held.token() + " " + PID);
      for (int i = 0; i < WRITES; i++) {
        if (i == 1 && !varve.pop(VarveScan.prefix(ORDERS)).isEmpty()) {
          varve.put(STALLED, stamp);
          input.acquire();
        }
        varve.run(
            ConditionalTransaction.when(held.fence())
                .then(VarveOperation.append(ACCEPTED, stamp))
                .otherwise(VarveOperation.append(REFUSED, stamp)));
      }
    }
  }
}
