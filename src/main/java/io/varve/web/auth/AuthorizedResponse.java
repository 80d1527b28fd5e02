package io.varve.web.auth;

import io.varve.web.request.Caller;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.PrintWriter;

/**
 * A response of the API whose body cannot be written before authorization was checked. A method
 * that forgets the check therefore discloses nothing, regardless of how it writes and which servlet
 * calls it. An error response needs no check. Used by the thread of the request.
 */
final class AuthorizedResponse extends HttpServletResponseWrapper {
  private static final int FIRST_ERROR_STATUS = 400;

  private final Caller caller;

  AuthorizedResponse(HttpServletResponse response, Caller caller) {
    super(response);
    this.caller = caller;
  }

  /** Returns the stream. Throws INTERNAL_ERROR if authorization was not checked. */
  @Override
  public ServletOutputStream getOutputStream() throws IOException {
    requireAuthorizationChecked();
    return super.getOutputStream();
  }

  /** Returns the writer. Throws INTERNAL_ERROR if authorization was not checked. */
  @Override
  public PrintWriter getWriter() throws IOException {
    requireAuthorizationChecked();
    return super.getWriter();
  }

  /** Flushes the response. Throws INTERNAL_ERROR if authorization was not checked. */
  @Override
  public void flushBuffer() throws IOException {
    requireAuthorizationChecked();
    super.flushBuffer();
  }

  private void requireAuthorizationChecked() {
    if (getStatus() < FIRST_ERROR_STATUS) {
      caller.requireAuthorizationChecked();
    }
  }
}
