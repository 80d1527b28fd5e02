#!/usr/bin/env bash
# One interrupt can hit a thread twice: it ends a wait, and then closes a channel that the thread uses to clean up.
#
# One would guess: an interrupt is consumed by the InterruptedException that it causes. A thread that has caught the exception
# has a clear flag, and can write a last record to a FileChannel, or send a last request over a SocketChannel.
#
# What happens: Thread.interrupt() first sets the flag and wakes the thread, and only then looks for a channel in which the thread
# is blocked. If the scheduler runs the woken thread in between, that thread has already begun its clean-up. The channel is then
# closed for all its users, and the call throws ClosedByInterruptException. This needs only a busy processor, so the script pins
# the program to one core.
#
# What follows: repeat a clean-up that gets a ClosedChannelException, or interrupt under a lock that the clean-up takes first.
#
# Tried with OpenJDK 25.0.2 on Linux, 2027-01-03.
# Source: java/lang/Thread.java of that JDK, interrupt(): interrupt0() comes before the reading of nioBlocker.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
micromamba create --quiet --yes --prefix "$work/jdk" --channel conda-forge openjdk=25.0.2

cat >Late.java <<'JAVA'
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;

public class Late {
  /** Waits until it is interrupted, and returns whether its last write then fails. */
  static boolean work() throws Exception {
    try (var log = FileChannel.open(Path.of("log"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      try {
        new CountDownLatch(1).await();
      } catch (InterruptedException expected) {
        if (Thread.currentThread().isInterrupted()) {
          throw new AssertionError("The flag is still set.");
        }
      }
      log.write(ByteBuffer.allocate(1), 0);
      log.force(true);
      return false;
    } catch (ClosedByInterruptException e) {
      return true;
    }
  }

  public static void main(String[] arguments) throws Exception {
    int closed = 0;
    for (int round = 0; round < 1_000; round++) {
      var task = new FutureTask<>(Late::work);
      var worker = new Thread(task);
      worker.start();
      while (worker.getState() != Thread.State.WAITING) {
        Thread.yield();
      }
      worker.interrupt();
      closed += task.get() ? 1 : 0;
    }
    System.out.println("Java " + Runtime.version() + ": " + closed + " of 1000 writes after a caught interrupt lost their channel.");
    System.exit(closed > 0 ? 0 : 1);
  }
}
JAVA
timeout 120 taskset --cpu-list 0 "$work/jdk/lib/jvm/bin/java" Late.java
