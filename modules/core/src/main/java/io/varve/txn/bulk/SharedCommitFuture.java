package io.varve.txn.bulk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Revision;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets several threads wait for a commit that only one thread at a time may wait for, and remembers
 * its outcome. Thread-safe.
 */
final class SharedCommitFuture implements Supplier<Revision> {
  /** Null once the commit is done, because the supplier holds the whole commit in memory. */
  @GuardedBy("this")
  private @Nullable Supplier<Revision> commit;

  @GuardedBy("this")
  private @Nullable Revision revision;

  @GuardedBy("this")
  private @Nullable RuntimeException failure;

  SharedCommitFuture(Supplier<Revision> commit) {
    this.commit = commit;
  }

  /** Waits until the commit is done. If it failed, every call throws its exception. */
  @Override
  public synchronized Revision get() {
    if (commit != null) {
      try {
        revision = commit.get();
      } catch (RuntimeException e) {
        failure = e;
      }
      commit = null;
    }
    if (failure != null) {
      throw failure;
    }
    return Objects.requireNonNull(revision);
  }
}
