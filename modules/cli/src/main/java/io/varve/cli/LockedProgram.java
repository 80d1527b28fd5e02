package io.varve.cli;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.cli.process.ProcessTree;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.lock.HeldLock;
import io.varve.client.lock.VarveLock;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program only while a lock is held. Until this object is closed, a signal to this process
 * stops the program and releases the lock before the process exits. Not thread-safe.
 */
final class LockedProgram implements AutoCloseable {
  /** The exit code that shells use for a program that cannot be started. */
  private static final int NOT_STARTED = 127;

  /**
   * A placeholder for the exit code after a signal, because the JVM sets the real exit code itself.
   */
  private static final OptionalInt SIGNALED = OptionalInt.of(128);

  /**
   * The divisor of the lease that gives the grace period after a loss. The client reports a loss
   * when a tenth of the lease is left.
   */
  private static final int LEASE_PARTS = 10;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
  private static final Duration POLL_PAUSE = Duration.ofMillis(100);
  private static final int KILL_ROUNDS = 10;

  private final CommandContext context;
  private final VarveLock lock;
  private final List<String> words;
  private final Duration graceAfterLoss;
  private final Duration graceAfterSignal;
  private final CompletableFuture<Boolean> signaled = new CompletableFuture<>();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private final Thread hook = new Thread(this::onSignal, "lock-signal");

  private boolean isWaitingForServer;

  /**
   * The thread that is waiting for the lock, or null. A signal interrupts the thread only during
   * that wait, because a later interrupt could abort the release.
   */
  @GuardedBy("this")
  private @Nullable Thread waiter;

  /**
   * Begins to handle signals.
   *
   * @param words the program and its arguments; empty to only hold the lock
   * @param grace how long the program may take to end after a signal
   */
  LockedProgram(
      CommandContext context, VarveLock lock, List<String> words, Duration lease, Duration grace) {
    this.context = context;
    this.lock = lock;
    this.words = words;
    this.graceAfterLoss = lease.dividedBy(LEASE_PARTS);
    this.graceAfterSignal = grace;
    Runtime.getRuntime().addShutdownHook(hook);
  }

  /**
   * Acquires the lock, runs the program, and releases the lock.
   *
   * @param timeout how long to wait for the lock; null for no limit
   * @return the exit code of the program, or nothing if the lock was lost
   */
  OptionalInt run(@Nullable Duration timeout) {
    Optional<HeldLock> acquired = acquire(timeout);
    if (acquired.isEmpty()) {
      return SIGNALED;
    }
    try (HeldLock held = acquired.orElseThrow()) {
      int code = signaled.isDone() ? 0 : runUnder(held);
      if (held.release()) {
        return signaled.isDone() ? SIGNALED : OptionalInt.of(code);
      }
      context.tell(
          "The lock %s (token %s) was lost%s."
              .formatted(
                  lock.name(), held.token(), words.isEmpty() ? "" : " while the command ran"));
      return OptionalInt.empty();
    }
  }

  /** Runs like {@link #run}, but pauses and returns nothing if the server is unavailable. */
  OptionalInt campaign() {
    try {
      OptionalInt code = run(null);
      isWaitingForServer = false;
      return code;
    } catch (VarveException e) {
      if (ExitCode.of(e) != ExitCode.UNAVAILABLE || e.code().equals(VarveProblem.TLS_FAILED)) {
        throw e;
      }
      if (!isWaitingForServer) {
        context.tell(context.explain(e) + " Waiting for the server.");
      }
      isWaitingForServer = true;
      return await(signaled, RETRY_PAUSE) ? SIGNALED : OptionalInt.empty();
    }
  }

  /** Acquires the lock. Returns an empty result if a signal has arrived. */
  private Optional<HeldLock> acquire(@Nullable Duration timeout) {
    setWaiter(Thread.currentThread());
    try {
      if (signaled.isDone()) {
        return Optional.empty();
      }
      return Optional.of(
          timeout == null ? lock.acquire() : lock.tryAcquire(timeout).orElseThrow(this::taken));
    } catch (InterruptedException _) {
      return Optional.empty();
    } finally {
      setWaiter(null);
      var _ = Thread.interrupted();
    }
  }

  private CommandException taken() {
    return new CommandException(
        ExitCode.CONFLICT,
        "The lock " + lock.name() + " is held by another process. Add --show to see its owner.");
  }

  private synchronized void setWaiter(@Nullable Thread thread) {
    waiter = thread;
  }

  private int runUnder(HeldLock held) {
    var lost = new CompletableFuture<Boolean>();
    held.onLost(() -> lost.complete(true));
    if (words.isEmpty()) {
      context.print(JsonFields.of("token", held.token()));
      var _ = CompletableFuture.anyOf(lost, signaled).join();
      return 0;
    }
    ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
    builder.environment().put("VARVE_LOCK_KEY", lock.name());
    builder.environment().put("VARVE_FENCING_TOKEN", Long.toString(held.token()));
    try (ProcessTree tree = new ProcessTree(builder)) {
      CompletableFuture<?> mustStop = CompletableFuture.anyOf(lost, signaled);
      var _ = CompletableFuture.anyOf(tree.root().onExit(), mustStop).join();
      if (!awaitEnd(tree, mustStop, POLL_PAUSE) && !mustStop.isDone()) {
        context.tell(
            ("The command has ended, but its processes %s are still running. The lock is"
                    + " held until these processes end.")
                .formatted(tree.running().stream().map(ProcessHandle::pid).toList()));
        var _ = awaitEnd(tree, mustStop, ChronoUnit.FOREVER.getDuration());
      }
      stop(tree, lost);
      return tree.root().onExit().join().exitValue();
    } catch (IOException _) {
      context.tell("Cannot run " + words.getFirst() + ". Check its path and permissions.");
      return NOT_STARTED;
    }
  }

  /**
   * Sends SIGTERM to the processes that are still running, and then SIGKILL to the processes that
   * do not end in time.
   */
  private void stop(ProcessTree tree, CompletableFuture<Boolean> lost) {
    // The root process gets the signal first, so that a script does not continue with its next
    // command.
    tree.running().forEach(ProcessHandle::destroy);
    var never = new CompletableFuture<Boolean>();
    if (awaitEnd(tree, lost, graceAfterSignal)
        || (lost.isDone() && awaitEnd(tree, never, graceAfterLoss))) {
      return;
    }
    // A process may start another one just before it is killed.
    for (int round = 0; round < KILL_ROUNDS; round++) {
      tree.running().forEach(ProcessHandle::destroyForcibly);
      if (awaitEnd(tree, never, POLL_PAUSE)) {
        return;
      }
    }
  }

  /**
   * Waits for all processes to end. Returns false if the event occurs or the timeout passes first.
   */
  private static boolean awaitEnd(ProcessTree tree, CompletableFuture<?> event, Duration timeout) {
    long startNanos = System.nanoTime();
    while (!tree.running().isEmpty()) {
      Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
      if (waited.compareTo(timeout) >= 0 || await(event, POLL_PAUSE)) {
        return false;
      }
    }
    return true;
  }

  /** Returns whether the event has happened in time. */
  private static boolean await(CompletableFuture<?> event, Duration timeout) {
    return event
        .thenApply(_ -> true)
        .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private void onSignal() {
    signaled.complete(true);
    synchronized (this) {
      if (waiter != null) {
        waiter.interrupt();
      }
    }
    var _ = closed.join();
  }

  @Override
  public void close() {
    closed.complete(true);
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException _) {
      // The process is exiting, and the hook has just been allowed to finish.
    }
  }
}
