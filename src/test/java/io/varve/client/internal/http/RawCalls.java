package io.varve.client.internal.http;

import io.varve.client.VarveValue;
import io.varve.client.internal.Utf8;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;

/** Sends calls as they are, without retries and without the numbering of a client. */
final class RawCalls implements AutoCloseable {
  private final ConnectionPool pool = new ConnectionPool(Duration.ofSeconds(30), null);
  private final HttpSender sender = new HttpSender(pool);
  private final String node;
  private final Headers credentials;

  RawCalls(int port, String token) {
    this.node = "http://127.0.0.1:" + port;
    this.credentials = Headers.NONE.with("Authorization", "Bearer " + token);
  }

  static Call post(String target, String json) {
    return Call.of("POST", target, Call.Kind.ONCE).json(Utf8.encode(json.replace('\'', '"')));
  }

  static Call put(String key, String text) {
    return Call.of("PUT", "/v1/kv/" + key, Call.Kind.ONCE).body(VarveValue.text(text));
  }

  Response send(Call call) {
    return sender.send(attempt(call), ConnectionPool.deadline(Duration.ofMinutes(1)));
  }

  /**
   * Sends calls in one request; {@code onEnd} gets the index of each, in the order of their ends.
   */
  List<CompletableFuture<Response>> share(IntConsumer onEnd, Call... calls) {
    List<QueuedCall> queued = new ArrayList<>();
    List<CompletableFuture<Response>> responses = new ArrayList<>();
    for (Call call : calls) {
      int index = queued.size();
      Attempt attempt = attempt(call);
      long deadlineNanos = ConnectionPool.deadline(Duration.ofMinutes(1));
      queued.add(
          new QueuedCall(
              attempt, SharedRequest.bytesOf(attempt), deadlineNanos, new CompletableFuture<>()));
      responses.add(
          queued
              .getLast()
              .response()
              .whenComplete((_, _) -> onEnd.accept(index))
              .thenApply(Optional::orElseThrow));
    }
    Thread.startVirtualThread(() -> SharedRequest.pack(queued).getFirst().send(sender, () -> {}));
    return responses;
  }

  /** Sends calls in one request, and waits for all. */
  List<Response> share(Call... calls) {
    return share(_ -> {}, calls).stream().map(CompletableFuture::join).toList();
  }

  private Attempt attempt(Call call) {
    return new Attempt(call, node, credentials, call.headers());
  }

  @Override
  public void close() {
    pool.close();
  }
}
