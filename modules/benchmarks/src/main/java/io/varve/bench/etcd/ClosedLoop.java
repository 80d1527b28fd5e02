package io.varve.bench.etcd;

import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Keeps a number of calls in flight: each response starts the next call of its slot. */
final class ClosedLoop {
  private final Calls calls;
  private final LongPredicate mayStart;
  private final AtomicLong started = new AtomicLong();
  private final AtomicLong completed = new AtomicLong();
  private final AtomicInteger running = new AtomicInteger();
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();

  /** The calls of a workload. */
  interface Calls {
    /** Starts call {@code number}. */
    void start(int slot, long number, Done done);
  }

  /** Ends a call. */
  interface Done {
    /** Gets null, or why the call has failed. */
    void accept(@Nullable Throwable failure);
  }

  /** What a run has done. */
  record Result(long calls, long nanos) {}

  private ClosedLoop(Calls calls, LongPredicate mayStart) {
    this.calls = calls;
    this.mayStart = mayStart;
  }

  /** Runs until {@code mayStart} refuses the number of a call. Throws if a call fails. */
  static Result run(int inFlight, LongPredicate mayStart, Calls calls) {
    ClosedLoop loop = new ClosedLoop(calls, mayStart);
    long startedNanos = System.nanoTime();
    loop.running.set(inFlight);
    IntStream.range(0, inFlight).forEach(loop::next);
    loop.end.join();
    return new Result(loop.completed.get(), System.nanoTime() - startedNanos);
  }

  static Result runFor(int inFlight, Duration duration, Calls calls) {
    long endNanos = System.nanoTime() + duration.toNanos();
    return run(inFlight, _ -> System.nanoTime() - endNanos < 0, calls);
  }

  private void next(int slot) {
    long number = started.getAndIncrement();
    if (end.isDone() || !mayStart.test(number)) {
      if (running.decrementAndGet() == 0) {
        end.complete(true);
      }
      return;
    }
    calls.start(
        slot,
        number,
        failure -> {
          if (failure != null) {
            end.completeExceptionally(failure);
          }
          completed.incrementAndGet();
          next(slot);
        });
  }

  /** Returns an observer that ends a call, and fails it unless the response passes a check. */
  static <T> StreamObserver<T> checking(Predicate<T> check, Done done) {
    return new StreamObserver<>() {
      private boolean isRight;

      @Override
      public void onNext(T response) {
        isRight = check.test(response);
      }

      @Override
      public void onError(Throwable failure) {
        done.accept(failure);
      }

      @Override
      public void onCompleted() {
        done.accept(isRight ? null : new IllegalStateException("A response is wrong."));
      }
    };
  }
}
