package io.varve.client;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * The events of a {@link Watch}, in the order of the commits, without gaps or repeats. Both {@link
 * #hasNext} and {@link #next} wait for the next event, however long that takes.
 *
 * <p>When a connection breaks, falls silent or is ended by the server, the stream connects again
 * and resumes where it was; in a cluster, on another node. It never gives up, and uses the pauses
 * of the client's {@link RetryPolicy}. A {@link VarveException} means that waiting does not help;
 * calling again tries again.
 *
 * <p>For one thread. Another thread may close the stream, which then ends.
 */
public final class WatchStream implements Iterator<WatchEvent>, AutoCloseable {

  /** The pause after a refusal, which ends only when a token or a grant is renewed. */
  private static final Duration REFUSAL_PAUSE = Duration.ofSeconds(10);

  private final HttpTransport transport;
  private final WatchParameters request;

  private @Nullable String position;
  private Backoff backoff;
  private @Nullable WatchEvent ahead;

  /** Written by the reader only. */
  private volatile @Nullable WatchConnection connection;

  private volatile @Nullable VarveException failure;
  private volatile boolean isClosed;

  /** Creates a stream that is not connected yet. */
  WatchStream(HttpTransport transport, WatchParameters request) {
    this.transport = transport;
    this.request = request;
    this.position = request.after();
    this.backoff = transport.endlessBackoff();
  }

  /** Connects, with the retries of an ordinary call. */
  void connect() {
    connect(transport.backoff());
  }

  /**
   * Waits for the next event, and returns whether there is one. Returns false only once the stream
   * or its client is closed.
   */
  @Override
  public boolean hasNext() {
    if (ahead == null) {
      ahead = fetch();
    }
    return ahead != null;
  }

  @Override
  public WatchEvent next() {
    if (!hasNext() || ahead == null) {
      throw new NoSuchElementException("The watch is closed.");
    }
    WatchEvent next = ahead;
    ahead = null;
    return next;
  }

  /**
   * The lineage ids of the stores that the range comes through, the watched one last. Empty unless
   * this is the watch of a {@linkplain Watch#mirror mirror}.
   */
  public List<String> origins() {
    WatchConnection current = connection;
    return current == null ? List.of() : current.origins();
  }

  /** Whether the stream is open, and has reached a resume point since its last failure, if any. */
  boolean isConnected() {
    return !isClosed && failure == null;
  }

  /**
   * The failure that interrupted the stream. Null if there is none, or if the stream has reached a
   * resume point since. Any thread may call this.
   */
  public @Nullable VarveException failure() {
    return failure;
  }

  boolean isClosed() {
    return isClosed;
  }

  private @Nullable WatchEvent fetch() {
    while (true) {
      WatchConnection current = connect(backoff);
      if (current == null) {
        return null;
      }
      try {
        WatchEvent event = current.next();
        if (event instanceof WatchEvent.ResumePoint point) {
          reached(point);
        }
        return event;
      } catch (VarveException e) {
        current.close();
        connection = null;
        if (!isClosed) {
          transport.streamEnded(current.node(), e);
        }
        recover(e, backoff);
      }
    }
  }

  private void reached(WatchEvent.ResumePoint point) {
    position = point.position();
    if (failure != null) {
      failure = null;
      backoff = transport.endlessBackoff();
    }
  }

  /** Returns the connection, and makes one if there is none; null once the stream is closed. */
  private @Nullable WatchConnection connect(Backoff pauses) {
    while (!isClosed) {
      WatchConnection current = connection;
      if (current != null) {
        return current;
      }
      if (transport.isClosed()) {
        break;
      }
      try {
        current = WatchConnection.open(transport, request, position);
        if (position == null && !request.snapshot()) {
          position = current.startPosition();
        }
        // The next iteration notices if the stream was closed meanwhile.
        connection = current;
      } catch (VarveException e) {
        recover(e, pauses);
      }
    }
    close();
    return null;
  }

  /** Waits until another attempt is due. Throws {@code reason} if none would help. */
  private void recover(VarveException reason, Backoff pauses) {
    if (isClosed || transport.isClosed()) {
      return;
    }
    failure = reason;
    Duration pause = reason.retryAfter();
    if (startsOver(reason)) {
      position = null;
    } else if (reason.failureKind() == FailureKind.REFUSED || Response.isSuccess(reason.status())) {
      if (!request.persistent()) {
        throw reason;
      }
      pause = REFUSAL_PAUSE;
    }
    if (!pauses.pause(pause)) {
      throw reason;
    }
  }

  /** Whether the log no longer reaches from the position to now, and a snapshot replaces it. */
  private boolean startsOver(VarveException reason) {
    boolean isLost = reason.code().equals(Problem.REVISION_LOST) && request.mirror() == null;
    return request.snapshot() && (isLost || reason.code().equals(Problem.REVISION_PRUNED));
  }

  /** Ends the stream and its connection. */
  @Override
  public void close() {
    isClosed = true;
    WatchConnection current = connection;
    if (current != null) {
      current.close();
    }
  }
}
