package io.varve.evm.rpc;

import java.util.function.Supplier;

/** The subscriptions of the connection on which a call has arrived. Thread-safe. */
public interface Subscriptions {
  /**
   * A source of notifications.
   *
   * @param poll returns the results since the last poll
   * @param close releases the resources of the subscription
   */
  record Subscription(String id, Supplier<RpcMethod.Consumed> poll, Runnable close) {}

  /**
   * Adds a subscription. The subscription is not polled until the response to the subscribing call
   * has been sent.
   */
  void add(Subscription subscription);

  /** Closes a subscription, and returns whether the connection had it. */
  boolean remove(String id);
}
