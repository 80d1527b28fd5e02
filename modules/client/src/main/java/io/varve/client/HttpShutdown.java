package io.varve.client;

import java.net.http.HttpClient;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Shuts down an {@link HttpClient}, also on Java 17, which has no method for it. Thread-safe. */
final class HttpShutdown {
  /*
   * Before Java 21, an HttpClient keeps its idle connections and its selector thread until it is
   * garbage-collected. That thread also stops when it is interrupted, and then closes the idle
   * connections. It does not fail the running exchanges, so they are registered here and aborted
   * first. That part is the same on every version of Java.
   */
  private final HttpClient http;
  private final Set<Runnable> aborts = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasBegun = new AtomicBoolean();

  HttpShutdown(HttpClient http) {
    this.http = http;
  }

  /**
   * Registers an exchange until it completes.
   *
   * @param abort ends the exchange; runs at once if the shutdown has begun, and may run twice
   */
  void register(CompletionStage<?> exchange, Runnable abort) {
    aborts.add(abort);
    var unused = exchange.whenComplete((result, failure) -> aborts.remove(abort));
    if (hasBegun()) {
      abort.run();
    }
  }

  boolean hasBegun() {
    return hasBegun.get();
  }

  /** Aborts the running exchanges and closes all connections, without waiting. */
  void run() {
    if (hasBegun.getAndSet(true)) {
      return;
    }
    aborts.forEach(Runnable::run);
    if (Runtime.version().feature() >= 21) {
      shutdownNow();
    } else {
      interruptSelector();
    }
  }

  private void shutdownNow() {
    try {
      HttpClient.class.getMethod("shutdownNow").invoke(http);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Java 21 and newer have HttpClient.shutdownNow", e);
    }
  }

  /** Finds the thread by the client's number, with which the client's description ends: "(7)". */
  private void interruptSelector() {
    String number = http.toString().replaceFirst(".*\\((\\d+)\\)$", "$1");
    String name = "HttpClient-" + number + "-SelectorManager";
    Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().equals(name))
        .forEach(Thread::interrupt);
  }
}
