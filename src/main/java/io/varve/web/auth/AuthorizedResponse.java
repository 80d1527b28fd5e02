package io.varve.web.auth;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.PrintWriter;

/**
 * An answer of the API whose body cannot be written before authorization was checked. So a method
 * that forgets the check discloses nothing, however it writes and whichever servlet calls it. An
 * error needs no check. Used by the thread of the request.
 */
final class AuthorizedResponse extends HttpServletResponseWrapper {
  private static final int FIRST_REFUSAL = 400;

  private final Caller caller;

  AuthorizedResponse(HttpServletResponse response, Caller caller) {
    super(response);
    this.caller = caller;
  }

  /** Returns the stream. Throws INTERNAL_ERROR if authorization was not checked. */
  @Override
  public ServletOutputStream getOutputStream() throws IOException {
    requireDecided();
    return super.getOutputStream();
  }

  /** Returns the writer. Throws INTERNAL_ERROR if authorization was not checked. */
  @Override
  public PrintWriter getWriter() throws IOException {
    requireDecided();
    return super.getWriter();
  }

  /** Flushes the answer. Throws INTERNAL_ERROR if authorization was not checked. */
  @Override
  public void flushBuffer() throws IOException {
    requireDecided();
    super.flushBuffer();
  }

  private void requireDecided() {
    if (getStatus() < FIRST_REFUSAL) {
      caller.requireDecided();
    }
  }
}
