package io.varve.client;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Flow;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Follows the commits in a range of keys. The options change this object, as in a builder; then
 * {@link #open} a stream, or create a {@link #publisher}.
 *
 * <pre>{@code
 * try (WatchStream events = varve.watch(Scan.prefix("users/")).after(saved).open()) {
 *   while (events.hasNext()) {
 *     if (events.next() instanceof WatchEvent.Commit commit) {
 *       handle(commit.changes());
 *       save(commit.position());
 *     }
 *   }
 * }
 * }</pre>
 *
 * <p>Each transaction is delivered once, whole, when it is durable, in the order of the commits. A
 * watch without a position begins with the first commit after it has connected.
 */
public final class Watch {
  private static final Pattern POSITION = Pattern.compile("\\w+-\\d{1,19}");
  private static final long DEFAULT_MAX_COMMIT_BYTES = 64L << 20;

  private final HttpTransport transport;
  private final Scan range;
  private @Nullable String after;
  private boolean snapshot;
  private boolean values = true;
  private boolean previous;
  private Duration progress = Duration.ofSeconds(10);
  private long maxCommitBytes = DEFAULT_MAX_COMMIT_BYTES;
  private @Nullable String mirror;

  Watch(HttpTransport transport, Scan range) {
    if (range.reverse()) {
      throw new IllegalArgumentException("A watch cannot use a reversed Scan.");
    }
    this.transport = transport;
    this.range = range;
  }

  /** Begins after this revision, such as that of the last write or read. */
  public Watch after(long revision) {
    after = Long.toString(revision);
    return this;
  }

  /** Begins after the {@linkplain WatchEvent.ResumePoint#position position} of an earlier watch. */
  public Watch after(String position) {
    if (!POSITION.matcher(position).matches()) {
      throw new IllegalArgumentException(
          "Invalid watch position \"" + position + "\". Pass the position() of an earlier event.");
    }
    after = position;
    return this;
  }

  /** Begins with the oldest commit that the server still has. */
  public Watch fromOldest() {
    after = "oldest";
    return this;
  }

  /**
   * Delivers the entries of the range first, then the commits after them. A watch with a position
   * does so only if the server can no longer resume there. Without this option, it fails then with
   * the code {@code REVISION_PRUNED} or {@code REVISION_LOST}.
   */
  public Watch snapshot() {
    snapshot = true;
    return this;
  }

  /** Whether changes include their new and previous values; true by default. */
  public Watch values(boolean wanted) {
    values = wanted;
    return this;
  }

  /** Whether changes include the versions that they replaced; false by default. */
  public Watch previous(boolean wanted) {
    previous = wanted;
    return this;
  }

  /**
   * How often a quiet stream reports its position, from 1 s to 5 min; 10 s by default. A connection
   * that is silent for three times as long is replaced.
   */
  public Watch progress(Duration interval) {
    progress = interval;
    return this;
  }

  /**
   * The maximum size of a large transaction in bytes; 64 MiB by default. The server sends it in
   * parts, and the client keeps them in memory until it is complete.
   */
  public Watch maxCommitBytes(long bytes) {
    maxCommitBytes = bytes;
    return this;
  }

  /**
   * Watches on behalf of a mirror, a store that mirrors the range. Its lineage id is the store id
   * that it had before any restore. The server refuses a range that the caller may not read as a
   * whole, and one that it mirrors from that very store. If the server has another history, such a
   * watch fails with {@code REVISION_LOST} instead of delivering a new {@linkplain #snapshot
   * snapshot}.
   */
  public Watch mirror(String lineageId) {
    mirror = lineageId;
    return this;
  }

  /** Connects, and returns the stream of events. */
  public WatchStream open() {
    WatchStream stream = unconnected();
    stream.connect();
    return stream;
  }

  /** Returns a stream that connects when it is first read. */
  WatchStream unconnected() {
    return new WatchStream(transport, request(false));
  }

  /**
   * Creates a publisher of the commits. Each subscriber has its own connection and daemon thread (a
   * virtual one from Java 21 on), and gets the commits after its {@code onSubscribe}. The
   * connection is read only as far as the subscriber requests. A slow subscriber falls behind, and
   * nothing is buffered for it in memory.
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

  /** Creates a cache of the range. */
  RangeCache cache() {
    return new RangeCache(new WatchStream(transport, snapshot().request(true)));
  }

  private WatchParameters request(boolean persistent) {
    if (snapshot && !values) {
      throw new IllegalStateException("A watch cannot combine snapshot() with values(false).");
    }
    return new WatchParameters(
        range, after, snapshot, values, previous, progress, maxCommitBytes, mirror, persistent);
  }
}
