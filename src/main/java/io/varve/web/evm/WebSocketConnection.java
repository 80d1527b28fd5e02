package io.varve.web.evm;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.evm.Chain;
import io.varve.evm.ChainView;
import io.varve.evm.rpc.JsonRpc;
import io.varve.evm.rpc.RpcConnection;
import io.varve.evm.rpc.RpcException;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.capacity.CallerQuota;
import io.varve.security.Identity;
import io.varve.web.auth.AuditLog;
import io.varve.web.filter.RateLimitFilter;
import io.varve.web.limits.ByteBudget;
import io.varve.web.request.Caller;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.web.socket.BinaryMessage;
import org.springframework.web.socket.CloseStatus;
import org.springframework.web.socket.PingMessage;
import org.springframework.web.socket.TextMessage;
import org.springframework.web.socket.WebSocketMessage;
import org.springframework.web.socket.WebSocketSession;
import org.springframework.web.socket.handler.AbstractWebSocketHandler;

/**
 * One WebSocket with JSON-RPC. Each message is a request, and runs on a virtual thread of its own;
 * a separate thread sends the results of subscriptions. Thread-safe.
 */
final class WebSocketConnection extends AbstractWebSocketHandler {
  /*
   * Nothing is queued. A client that sends too fast is not read, and a subscriber that reads too
   * slowly falls behind in the chain, which has all that it has missed.
   */

  private static final Logger log = LoggerFactory.getLogger(WebSocketConnection.class);
  private static final ThreadFactory THREADS =
      Thread.ofVirtual().name("varve-evm-websocket").factory();
  private static final int MAX_RUNNING_REQUESTS = 32;

  /** How often the caller's permissions are checked while no commit arrives. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** The minimum time between two polls, which commits to any key would otherwise trigger. */
  private static final Duration POLL_PAUSE = Duration.ofMillis(20);

  /** Pings keep proxies from closing a quiet connection, and find clients that are gone. */
  private static final Duration PING_INTERVAL = Duration.ofSeconds(30);

  private final Shared shared;
  private final Identity identity;
  private final String callerId;
  private final String clientAddress;
  private final String path;
  private final RpcConnection rpc;
  private final Semaphore running = new Semaphore(MAX_RUNNING_REQUESTS);
  private final ReentrantLock sending = new ReentrantLock();

  /** The parts of a message so far, and their share of the heap. */
  @GuardedBy("this")
  private ByteArrayOutputStream message = new ByteArrayOutputStream();

  @GuardedBy("this")
  private ByteBudget.Share messageShare;

  @GuardedBy("this")
  private long messageBeganNanos;

  private volatile @Nullable WebSocketSession session;

  /** The objects that all connections share. {@code connections} counts open connections. */
  record Shared(
      Chain chain,
      JsonRpc rpc,
      EvmPools pools,
      ByteBudget budget,
      RateLimitFilter rates,
      AuditLog audit,
      LeaderCheck leaderCheck,
      CallerQuota connections) {}

  WebSocketConnection(Shared shared, Identity identity, String clientAddress, String path) {
    this.shared = shared;
    this.identity = identity;
    this.callerId = identity.principal().id();
    this.clientAddress = clientAddress;
    this.path = path;
    this.rpc = new RpcConnection(shared.rpc(), this::send);
    this.messageShare = shared.budget().open(callerId);
  }

  @Override
  public void afterConnectionEstablished(WebSocketSession established) {
    session = established;
    shared.connections().add(callerId);
    start(this::publishUntilClosed, () -> {});
  }

  @Override
  public synchronized void afterConnectionClosed(WebSocketSession closed, CloseStatus status) {
    shared.connections().remove(callerId);
    messageShare.release();
    rpc.close();
  }

  @Override
  public boolean supportsPartialMessages() {
    return true;
  }

  @Override
  protected void handleTextMessage(WebSocketSession from, TextMessage part)
      throws InterruptedException {
    receive(part.asBytes(), part.isLast());
  }

  @Override
  protected void handleBinaryMessage(WebSocketSession from, BinaryMessage part)
      throws InterruptedException {
    byte[] bytes = new byte[part.getPayloadLength()];
    part.getPayload().get(bytes);
    receive(bytes, part.isLast());
  }

  private record Request(ByteArrayOutputStream body, ByteBudget.Share share) {}

  private void receive(byte[] part, boolean isLast) throws InterruptedException {
    Request request;
    try {
      request = append(part, isLast);
    } catch (StoreException e) {
      close(
          e.code() == ErrorCode.REQUEST_TOO_LARGE
              ? CloseStatus.TOO_BIG_TO_PROCESS
              : CloseStatus.SERVICE_OVERLOAD,
          e.detail());
      return;
    }
    if (request != null) {
      running.acquire();
      start(
          () -> handle(request),
          () -> {
            request.share.release();
            running.release();
          });
    }
  }

  /** Returns the request that {@code part} completes, or null. */
  private synchronized @Nullable Request append(byte[] part, boolean isLast) {
    if (!isOpen()) {
      return null;
    }
    long maxBytes = shared.rpc().limits().maxRequestBytes();
    if ((long) message.size() + part.length > maxBytes) {
      throw StoreErrors.of(
          ErrorCode.REQUEST_TOO_LARGE, "A message may have " + maxBytes + " bytes.");
    }
    messageShare.add(2L * part.length); // the buffer, and its copy
    if (message.size() == 0) {
      messageBeganNanos = System.nanoTime();
    }
    message.writeBytes(part);
    if (!isLast) {
      return null;
    }
    Request request = new Request(message, messageShare);
    message = new ByteArrayOutputStream();
    messageShare = shared.budget().open(callerId);
    return request;
  }

  private void handle(Request request) throws InterruptedException {
    if (!mayServe()) {
      return;
    }
    Caller caller = new Caller(identity);
    shared.rates().countBytes(callerId, request.body.size());
    boolean hasSubscribed =
        rpc.handle(
            request.body.toByteArray(),
            hostOf(caller, request.share),
            () -> shared.rates().admit(callerId, () -> false));
    if (caller.denial() != null) {
      shared
          .audit()
          .logCall(
              caller,
              clientAddress,
              path,
              HttpServletResponse.SC_FORBIDDEN,
              ErrorCode.FORBIDDEN,
              Map.of(),
              null);
    }
    if (hasSubscribed) {
      var _ = publish(); // a commit may have come before the response was sent
    }
  }

  private void publishUntilClosed() throws InterruptedException {
    long pingedNanos = System.nanoTime();
    while (isOpen() && mayServe()) {
      try {
        long revision = shared.chain().read(ChainView::revision);
        if (!publish()) {
          var _ = shared.chain().awaitCommitAfter(revision, CHECK_INTERVAL);
        }
        Thread.sleep(POLL_PAUSE);
      } catch (StoreException _) {
        Thread.sleep(CHECK_INTERVAL); // the store is being opened again
      }
      if (hasOverdueMessage()) {
        close(CloseStatus.POLICY_VIOLATION, "A message was not finished in time.");
      } else if (System.nanoTime() - pingedNanos > PING_INTERVAL.toNanos()) {
        pingedNanos = System.nanoTime();
        send(new PingMessage());
      }
    }
  }

  /** Sends results of the subscriptions, and returns whether more results are waiting. */
  private boolean publish() {
    ByteBudget.Share share = shared.budget().open(callerId);
    try {
      return rpc.publish(hostOf(new Caller(identity), share), share::release);
    } catch (StoreException _) {
      return true;
    } finally {
      share.release();
    }
  }

  private RpcHost hostOf(Caller caller, ByteBudget.Share share) {
    return new RpcHost(
        caller, KeyRange.prefix(shared.chain().settings().prefix()), shared.pools(), share);
  }

  /** Closes the connection if the caller's rights have changed or this node is not the leader. */
  private boolean mayServe() throws InterruptedException {
    if (!identity.hasSameRights()) {
      close(
          CloseStatus.POLICY_VIOLATION,
          "The permissions of the caller have changed. Connect again.");
      return false;
    }
    if (!shared.leaderCheck().awaitCurrentAsLeader()) {
      close(CloseStatus.SERVICE_RESTARTED, "This node no longer leads its cluster. Connect again.");
      return false;
    }
    return true;
  }

  /** Whether an unfinished message has held its heap for as long as a whole request may take. */
  private synchronized boolean hasOverdueMessage() {
    return message.size() > 0
        && System.nanoTime() - messageBeganNanos > shared.rpc().limits().timeout().toNanos();
  }

  private interface Task {
    void run() throws InterruptedException;
  }

  /** Starts a task. If it fails, the connection is closed, so the client does not wait forever. */
  private void start(Task task, Runnable afterwards) {
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (UncheckedIOException | InterruptedException _) {
            close(CloseStatus.SESSION_NOT_RELIABLE, "The client is gone, or reads too slowly.");
          } catch (RpcException e) {
            close(CloseStatus.SERVER_ERROR, "A subscription has failed: " + e.getMessage());
          } catch (RuntimeException e) {
            log.error("A WebSocket with JSON-RPC has failed, and is closed", e);
            close(
                CloseStatus.SERVER_ERROR, "Internal error. The log of the service has the cause.");
          } finally {
            afterwards.run();
          }
        };
    THREADS.newThread(guarded).start();
  }

  private void send(List<byte[]> parts) {
    var text = new ByteArrayOutputStream(parts.stream().mapToInt(part -> part.length).sum());
    parts.forEach(text::writeBytes);
    shared.rates().countBytes(callerId, text.size());
    send(new TextMessage(text.toString(StandardCharsets.UTF_8)));
  }

  private void send(WebSocketMessage<?> outgoing) {
    sending.lock();
    try {
      Objects.requireNonNull(session).sendMessage(outgoing);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (IllegalStateException closed) {
      throw new UncheckedIOException(new IOException(closed));
    } finally {
      sending.unlock();
    }
  }

  private boolean isOpen() {
    return Objects.requireNonNull(session).isOpen();
  }

  private void close(CloseStatus status, String reason) {
    try {
      Objects.requireNonNull(session).close(status.withReason(reason));
    } catch (IOException e) {
      log.debug("Cannot tell a client why its WebSocket is closed", e);
    }
  }
}
