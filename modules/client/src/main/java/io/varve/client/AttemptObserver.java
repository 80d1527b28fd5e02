package io.varve.client;

import java.net.URI;
import java.util.function.BiConsumer;

/**
 * Measures and traces the calls of a client; see {@link VarveClient.Builder#observer}. It sees each
 * attempt at each call, whether or not the call shares its request with others. All methods run in
 * the thread that makes the call. They must be thread-safe, and must not throw.
 */
public interface AttemptObserver {
  /**
   * Called before an attempt is sent.
   *
   * @param uri the address of the call; its path may have a key
   * @param headers adds a header to the call, such as {@code traceparent}, until this method
   *     returns
   */
  Started start(String method, URI uri, BiConsumer<String, String> headers);

  /** An attempt that has started. Exactly one of its methods is called. */
  interface Started {
    /**
     * The attempt has a response, which may be an error. Of a stream, only the start has arrived.
     */
    void responded(int status);

    /** The attempt has no response. */
    void failed(Throwable reason);
  }
}
