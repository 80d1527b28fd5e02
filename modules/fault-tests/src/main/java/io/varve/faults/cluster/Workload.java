package io.varve.faults.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Clients that use every node of a cluster, and check the responses. Thread-safe. */
public abstract class Workload implements AutoCloseable {

  /** Clients share it for each step that may write; a quiet phase holds it alone. */
  final ReadWriteLock writing = new ReentrantReadWriteLock();

  private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
  private final Queue<String> wrong = new ConcurrentLinkedQueue<>();
  private volatile boolean isOver;

  protected Workload() {}

  /** Attempts one write at a node while the others are suspended; returns whether it succeeded. */
  protected abstract boolean writeAt(Node node);

  /** Checks that a linearizable read at a node sees the last write, if the node responds. */
  protected abstract void readAt(Node node);

  /** Compares the data of each node with what was acknowledged, after {@link #stopClients}. */
  protected abstract void checkData() throws IOException;

  /** Ends a run, also one that did not reach {@link #checkData}, and returns its counts. */
  protected abstract FaultReport.Load conclude() throws IOException;

  /** Starts a client that repeats a step, with random pauses. */
  protected final void repeat(Runnable step, Duration meanPause, RandomGenerator random) {
    clients.execute(
        () -> {
          while (!isOver) {
            step.run();
            Waits.sleep(Duration.ofNanos(random.nextLong(2 * meanPause.toNanos() + 1)));
          }
        });
  }

  /** Runs a step that may write, once no quiet phase is under way. */
  protected final <T> T unlessQuiet(Supplier<T> step) {
    writing.readLock().lock();
    try {
      return step.get();
    } finally {
      writing.readLock().unlock();
    }
  }

  public final boolean isOver() {
    return isOver;
  }

  /** Notes a response that breaks a guarantee. */
  public final void wrong(String what) {
    wrong.add(what);
  }

  /** Removes and returns the broken guarantees that were found since the last call. */
  final List<String> takeWrong() {
    List<String> taken = List.copyOf(wrong);
    taken.forEach(_ -> wrong.remove());
    return taken;
  }

  /** Waits until the clients of {@link #repeat} have ended. */
  protected final void stopClients() {
    isOver = true;
    clients.close();
  }

  @Override
  public abstract void close() throws IOException;
}
