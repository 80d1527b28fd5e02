package io.varve.evm.rpc;

import io.varve.evm.ChainException;
import io.varve.model.api.StoreException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A connection that stays open for many requests, and for their subscriptions. Thread-safe. */
public final class RpcConnection implements AutoCloseable {
  private final JsonRpc rpc;
  private final Consumer<List<byte[]>> sender;
  private final Map<String, Subscriptions.Subscription> subscriptions = new ConcurrentHashMap<>();

  /** Held while results are polled and sent, so that they stay in order. */
  private final ReentrantLock publishing = new ReentrantLock();

  private volatile boolean isClosed;

  /**
   * Creates a connection.
   *
   * @param sender sends one message, given in parts; thread-safe, and may block
   */
  public RpcConnection(JsonRpc rpc, Consumer<List<byte[]>> sender) {
    this.rpc = rpc;
    this.sender = sender;
  }

  /**
   * Runs a request and sends its response. Exceptions from the sender propagate to the caller.
   *
   * @param admit runs before the first call, and may refuse the request with a {@link
   *     StoreException}
   * @return whether the request has added a subscription
   */
  public boolean handle(byte[] body, RpcRequestContext host, Runnable admit) {
    var added = new NewSubscriptions();
    try {
      List<byte[]> response = rpc.handleOrRefuse(body, host, admit, added);
      if (!response.isEmpty()) {
        sender.accept(response);
      }
      return !added.waiting.isEmpty();
    } finally {
      added.waiting.forEach(subscription -> subscriptions.put(subscription.id(), subscription));
      if (isClosed) {
        close();
      }
    }
  }

  /**
   * Polls each subscription once, and sends its results. Returns whether more results are waiting.
   * After a {@link StoreException}, no result is lost, and the method may be called again. After an
   * {@link RpcException}, the connection must be closed, because results were lost or exceed a
   * limit.
   *
   * @param afterSend runs after a notification is sent, so that {@code host} can release the
   *     notification's heap
   */
  public boolean publish(RpcRequestContext host, Runnable afterSend) {
    publishing.lock();
    try {
      boolean hasMore = false;
      for (Subscriptions.Subscription subscription : subscriptions.values()) {
        RpcMethod.Consumed polled = poll(subscription, host);
        if (polled != null) {
          polled
              .items()
              .forEachOrdered(
                  item -> {
                    send(subscription, item, host);
                    afterSend.run();
                  });
          hasMore |= polled.hasMore();
        }
      }
      return hasMore;
    } finally {
      publishing.unlock();
    }
  }

  /** Polls a subscription. Returns null if the subscription has ended in the meantime. */
  private RpcMethod.@Nullable Consumed poll(
      Subscriptions.Subscription subscription, RpcRequestContext host) {
    try {
      return host.run(MethodKind.CALL, subscription.poll());
    } catch (RpcException | ChainException e) {
      if (subscriptions.containsKey(subscription.id())) {
        throw RpcException.of(e, false);
      }
      return null;
    }
  }

  private void send(Subscriptions.Subscription subscription, Object item, RpcRequestContext host) {
    byte[] notification;
    try {
      notification =
          new RpcResponseWriter(host, rpc.limits().maxAnswerBytes())
              .notification(subscription.id(), item);
    } catch (StoreException e) {
      throw RpcException.of(e, false);
    }
    if (subscriptions.containsKey(subscription.id())) {
      sender.accept(List.of(notification));
    }
  }

  private boolean remove(String id) {
    Subscriptions.Subscription removed = subscriptions.remove(id);
    if (removed != null) {
      removed.close().run();
    }
    return removed != null;
  }

  /** Closes all subscriptions, including subscriptions of requests that are still running. */
  @Override
  public void close() {
    isClosed = true;
    subscriptions.keySet().forEach(this::remove);
  }

  /** A view of the connection's subscriptions for one request. */
  private final class NewSubscriptions implements Subscriptions {
    final List<Subscription> waiting = new CopyOnWriteArrayList<>();

    @Override
    public void add(Subscription subscription) {
      waiting.add(subscription);
    }

    @Override
    public boolean remove(String id) {
      return RpcConnection.this.remove(id);
    }
  }
}
