package io.varve.etcd.backend;

import io.varve.etcd.api.Event;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The changes of some keys, in order and once each. Used by one thread at a time. */
public interface Subscription extends AutoCloseable {
  /**
   * Takes the next commits, none above {@code maxRevision}, without waiting. Throws {@link
   * EtcdError#COMPACTED} if neither the log nor the history can supply them.
   *
   * @param reserve gets the heap of commits that are read from the log. If it throws, the next call
   *     reads them again.
   */
  List<CommitGroup> take(long maxRevision, LongConsumer reserve);

  /** All commits up to this revision were taken. */
  long position();

  /** Whether {@link #take} has more to do, without another call of the listener. */
  boolean hasMore();

  /** Whether it is behind, and {@link #take} reads earlier commits. */
  boolean isCatchingUp();

  /** Frees the buffers for catching up, until the next {@link #take}. */
  void releaseBuffers();

  @Override
  void close();

  /** Consecutive commits, at least one, which subscriptions of the same keys may share. */
  interface CommitGroup {
    long firstRevision();

    List<Commit> commits();

    /**
     * Returns the result of {@code encoder}, or that of an earlier call with an equal {@code form}
     * by any subscription.
     */
    <T> T shared(Object form, Supplier<T> encoder);
  }

  /** A commit that has changed keys of the subscription. */
  interface Commit {
    long revision();

    /**
     * Passes its events to {@code action}. Throws {@link EtcdError#COMPACTED} if they are not
     * known, since it was not made through this API.
     *
     * @param withPrevious whether events other than creations get {@code prev_kv}, unless it is
     *     pruned
     */
    void forEachEvent(boolean withPrevious, Consumer<Event> action);
  }
}
