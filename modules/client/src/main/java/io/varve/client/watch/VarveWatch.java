package io.varve.client.watch;

import io.varve.client.VarveException;
import io.varve.client.VarveScan;
import io.varve.client.internal.Internal;
import io.varve.client.internal.http.HttpTransport;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Configures a watch, which streams the commits that change a range of keys. This class is a
 * builder: each option method modifies and returns this object, so the class is not thread-safe.
 * After setting the options, call {@link #open} or {@link #publisher}.
 *
 * <pre>{@code
 * try (WatchStream events = varve.watch(VarveScan.prefix("users/")).after(saved).open()) {
 *   while (events.hasNext()) {
 *     if (events.next() instanceof WatchEvent.Commit commit) {
 *       handle(commit.changes());
 *       save(commit.position());
 *     }
 *   }
 * }
 * }</pre>
 *
 * <p>The watch delivers each transaction exactly once, as a single event, after the transaction has
 * become durable. Transactions arrive in commit order. If you set no start position, the watch
 * starts with the first commit after the watch has connected.
 */
public final class VarveWatch {
  private static final Pattern POSITION = Pattern.compile("\\w+-\\d{1,19}");
  private static final long DEFAULT_MAX_COMMIT_BYTES =
      Math.max(64L << 20, Runtime.getRuntime().maxMemory() / 4);

  private final HttpTransport transport;
  private final VarveScan range;
  private @Nullable String after;
  private boolean snapshot;
  private boolean values = true;
  private boolean previous;
  private Duration progress = Duration.ofSeconds(10);
  private long maxCommitBytes = DEFAULT_MAX_COMMIT_BYTES;
  private @Nullable Consumer<WatchEvent.Commit> parts;
  private @Nullable String mirror;

  /**
   * Is not part of the API.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"exports", "InvalidBlockTag"})
  public VarveWatch(HttpTransport transport, VarveScan range) {
    if (range.reverse()) {
      throw new IllegalArgumentException("A watch cannot use a reversed range.");
    }
    this.transport = transport;
    this.range = range;
  }

  /**
   * Starts the watch with the first commit after {@code revision}. A typical argument is the
   * revision of your last write or read.
   */
  public VarveWatch after(long revision) {
    after = Long.toString(revision);
    return this;
  }

  /**
   * Resumes an earlier watch after the {@linkplain WatchEvent.ResumePoint#position position} that
   * you saved from one of its events.
   *
   * @throws IllegalArgumentException if the text is not a valid position
   */
  public VarveWatch after(String position) {
    if (!POSITION.matcher(position).matches()) {
      throw new IllegalArgumentException(
          "Invalid watch position \"" + position + "\". Pass the position() of an earlier event.");
    }
    after = position;
    return this;
  }

  /** Starts the watch with the oldest commit that the server still has. */
  public VarveWatch fromOldest() {
    after = "oldest";
    return this;
  }

  /**
   * Makes the watch deliver a snapshot of all entries in the range first, followed by the commits
   * after that snapshot.
   *
   * <p>If the watch has a start position, it delivers a snapshot only if the server can no longer
   * resume from that position. Without this option, a watch that cannot resume fails with the code
   * {@code REVISION_PRUNED} or {@code REVISION_LOST}.
   */
  public VarveWatch snapshot() {
    snapshot = true;
    return this;
  }

  /**
   * Sets whether the events contain values. If false, the events contain only keys, without new or
   * previous values. The default is true.
   */
  public VarveWatch values(boolean wanted) {
    values = wanted;
    return this;
  }

  /**
   * Sets whether each change includes the version that the change replaced. The default is false.
   */
  public VarveWatch previous(boolean wanted) {
    previous = wanted;
    return this;
  }

  /**
   * Sets how often the server reports the current position while no commits arrive. The interval
   * must be between 1 second and 5 minutes, and the default is 10 seconds. If a connection is
   * silent for three intervals, the client reconnects.
   */
  public VarveWatch progress(Duration interval) {
    progress = interval;
    return this;
  }

  /**
   * Sets the maximum size of a transaction that the client accepts, in bytes. The default is a
   * quarter of the maximum heap, and at least 64 MiB. The limit protects the heap, because the
   * server sends a large transaction in parts, and the client keeps these parts in memory until the
   * last part has arrived.
   */
  public VarveWatch maxCommitBytes(long bytes) {
    maxCommitBytes = bytes;
    return this;
  }

  /**
   * Passes the parts of a large transaction to {@code consumer} as they arrive, so that the client
   * keeps none of them in memory. The {@link WatchEvent.Commit} event of such a transaction then
   * has only the last part. The consumer runs on the thread that reads the stream. After a
   * reconnection, it gets the same transaction again from the first part.
   */
  public VarveWatch earlierPartsTo(Consumer<WatchEvent.Commit> consumer) {
    parts = consumer;
    return this;
  }

  /**
   * Declares that this watch feeds a mirror, which is another store that keeps a copy of the range.
   * The server then refuses the watch if the caller may read only part of the range, or if the
   * server itself copies the range from that other store. If the server's history has been
   * replaced, for example by a restore, the watch fails with the code {@code REVISION_LOST} and
   * does not deliver a new {@linkplain #snapshot() snapshot}.
   *
   * @param lineageId the original id of the mirroring store, which it had before any restore
   */
  public VarveWatch mirror(String lineageId) {
    mirror = lineageId;
    return this;
  }

  /**
   * Connects to the server, and returns the stream of events. The caller must close the stream.
   *
   * @throws VarveException if the server refuses the watch, or cannot be reached
   * @throws IllegalStateException if {@link #snapshot()} is combined with {@code values(false)}
   */
  public WatchStream open() {
    var stream = new WatchStream(transport, request(false));
    stream.connect();
    return stream;
  }

  /**
   * Creates a publisher that delivers the commits to reactive subscribers. Each subscriber gets its
   * own connection and its own daemon thread. Unless a start position is set, a subscriber receives
   * the commits that follow its {@code onSubscribe} call.
   *
   * <p>The client reads from the connection only as many commits as the subscriber has requested. A
   * slow subscriber therefore falls behind, but the client buffers no commits for that subscriber.
   *
   * @throws IllegalStateException if {@link #snapshot()} is set, because a publisher delivers only
   *     commits
   */
  public Flow.Publisher<WatchEvent.Commit> publisher() {
    if (snapshot) {
      throw new IllegalStateException(
          "A publisher delivers only commits. For a snapshot, use open().");
    }
    WatchParameters request = request(false);
    return subscriber ->
        new WatchSubscription(
                new WatchStream(transport, request), Objects.requireNonNull(subscriber))
            .start();
  }

  /**
   * Creates a cache of the range.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings("InvalidBlockTag")
  public RangeCache cache() {
    return new RangeCache(new WatchStream(transport, snapshot().request(true)));
  }

  private WatchParameters request(boolean persistent) {
    if (snapshot && !values) {
      throw new IllegalStateException("A watch cannot combine snapshot() with values(false).");
    }
    return new WatchParameters(
        range,
        after,
        snapshot,
        values,
        previous,
        progress,
        maxCommitBytes,
        parts,
        mirror,
        persistent);
  }
}
