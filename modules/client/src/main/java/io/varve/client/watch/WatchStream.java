package io.varve.client.watch;

import io.varve.client.FailureKind;
import io.varve.client.RetryPolicy;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.internal.http.Backoff;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.Response;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * The events of a {@link VarveWatch}, in commit order, without gaps or duplicates. Both {@link
 * #hasNext} and {@link #next} block until the next event arrives, with no time limit.
 *
 * <p>If the connection breaks, falls silent or is closed by the server, the stream reconnects and
 * resumes after the last delivered event. In a cluster, the stream reconnects to another node. The
 * stream retries indefinitely, with the pauses of the client's {@link RetryPolicy}. It throws a
 * {@link VarveException} only for a failure that retrying is not expected to fix. If you read from
 * the stream again after such an exception, the stream tries to reconnect.
 *
 * <p>Only one thread may read the stream. Any thread may close the stream, which ends a blocked
 * read.
 */
public final class WatchStream implements Iterator<WatchEvent>, AutoCloseable {

  /**
   * The pause after the server has refused the watch. The pause is long, because a refusal lasts
   * until a token or a grant is renewed.
   */
  private static final Duration REFUSAL_PAUSE = Duration.ofSeconds(10);

  private final HttpTransport transport;
  private final WatchParameters request;

  private @Nullable String position;
  private Backoff backoff;
  private @Nullable WatchEvent ahead;

  /** Only the reading thread writes this field. */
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
   * Blocks until the next event arrives, and then returns true. Returns false only after the stream
   * or its client has been closed.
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
   * Returns the lineage ids of the stores through which the range is mirrored, ending with the
   * watched store. A lineage id is the id that a store had before any restore. The list is empty
   * unless this watch feeds a {@linkplain VarveWatch#mirror mirror}.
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
   * Returns the failure that interrupted the stream. The result is null if the stream has not
   * failed, or if the stream has since recovered and received a {@link WatchEvent.ResumePoint}. Any
   * thread may call this method.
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
          transport.noteFailure(current.node(), e);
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
        current = new WatchConnection(transport, request, position);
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

  /**
   * Waits until another attempt is due. Throws {@code reason} if another attempt would not help.
   */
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

  /**
   * Returns whether the stream should start over with a snapshot, because the server cannot resume
   * from the position.
   */
  private boolean startsOver(VarveException reason) {
    boolean isLost = reason.code().equals(VarveProblem.REVISION_LOST) && request.mirror() == null;
    return request.snapshot() && (isLost || reason.code().equals(VarveProblem.REVISION_PRUNED));
  }

  /** Closes the stream and its connection. Any thread may call this method. */
  @Override
  public void close() {
    isClosed = true;
    WatchConnection current = connection;
    if (current != null) {
      current.close();
    }
  }
}
