package io.varve.web.http;

import jakarta.servlet.http.HttpServletRequest;

/** Classifies requests by their HTTP method. */
public final class HttpMethods {
  private HttpMethods() {}

  /** Returns whether the request is a GET or a HEAD. */
  public static boolean isRead(HttpServletRequest request) {
    return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
  }
}
