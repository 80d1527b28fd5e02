package io.varve.evm.rpc;

import java.util.function.Supplier;

/** The subscriptions of the connection on which a call has come. Thread-safe. */
public interface Subscriptions {
  /**
   * A source of notifications.
   *
   * @param poll returns the results since the last poll
   * @param close frees what it holds
   */
  record Subscription(String id, Supplier<RpcMethod.Consumed> poll, Runnable close) {}

  /** Adds a subscription. It is first polled once the response to its call is sent. */
  void add(Subscription subscription);

  /** Closes a subscription, and returns whether the connection had it. */
  boolean remove(String id);
}
