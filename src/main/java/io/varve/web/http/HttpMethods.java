package io.varve.web.http;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.Locale;
import org.springframework.http.HttpHeaders;

/** Classifies requests by their HTTP method. */
public final class HttpMethods {
  private HttpMethods() {}

  /** Returns whether the request is a GET or a HEAD. */
  public static boolean isRead(HttpServletRequest request) {
    return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
  }

  /** Whether a request asks for a WebSocket, on which it can write although it is a GET. */
  public static boolean isWebSocketHandshake(HttpServletRequest request) {
    return Collections.list(request.getHeaders(HttpHeaders.UPGRADE)).stream()
        .anyMatch(protocols -> protocols.toLowerCase(Locale.ROOT).contains("websocket"));
  }
}
