package io.varve.web.request;

import jakarta.servlet.http.HttpServletResponse;

/**
 * One step on the way of a request to its controller; {@code FilterConfiguration} lists them.
 * Implementations are thread-safe.
 */
@FunctionalInterface
public interface ApiFilter {
  /**
   * Responds, or passes the request on. To refuse it, a filter throws a {@code StoreException},
   * which becomes the response.
   */
  void filter(ApiRequest request, HttpServletResponse response, Chain chain) throws Exception;

  /** The remaining filters, followed by the controller. */
  @FunctionalInterface
  interface Chain {
    /** Passes the request on, with the response or a wrapper of it. Call it at most once. */
    void proceed(HttpServletResponse response) throws Exception;
  }
}
