package io.varve.web.http;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

/**
 * The response header that tells a client library which node of a cluster it is connected to; see
 * docs/reference/client-protocol.md.
 */
public record NodeHeader(String nodeId) {
  private static final String NAME = "Varve-Node";

  /** Sets the header, unless the response goes to a follower, which has set its own id. */
  public void write(HttpServletRequest request, HttpServletResponse response) {
    if (request.getHeader(ForwardingHeaders.FORWARDED_BY) == null) {
      response.setHeader(NAME, nodeId);
    }
  }
}
