package io.varve.client;

import java.net.URI;
import java.util.function.BiConsumer;

/**
 * Observes the calls of a client, for metrics and tracing. Register an observer with {@link
 * VarveClient.Builder#observer}. The observer is notified of every attempt at every call, even if
 * several calls share one HTTP request.
 *
 * <p>The client invokes the observer in the thread that makes the call. An implementation must be
 * thread-safe, and must not throw exceptions.
 */
public interface AttemptObserver {
  /**
   * Called before the client sends an attempt.
   *
   * @param method the HTTP method of the call
   * @param uri the URI of the call, whose path may contain a key
   * @param headers adds a header, such as {@code traceparent}, to the call; it may be used only
   *     until this method returns
   * @return the callback that the client notifies when the attempt ends
   */
  Started start(String method, URI uri, BiConsumer<String, String> headers);

  /**
   * The callback for an attempt that has started. The client calls exactly one of the two methods.
   */
  interface Started {
    /**
     * Called when the attempt has received a response, which may have an error status. For a
     * streamed response, this method is called as soon as the response begins.
     */
    void responded(int status);

    /** Called when the attempt has failed without receiving a response. */
    void failed(Throwable reason);
  }
}
