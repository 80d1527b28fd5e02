package io.varve.web.calls;

import io.varve.web.http.DelegatingServletInputStream;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import jakarta.servlet.ServletContext;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.ByteArrayInputStream;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * A call of a shared request, as a request of its own. It copies the caller, the remote address and
 * the servlet context from the shared request. A method that is not overridden here throws. For one
 * thread at a time.
 */
final class CallRequest extends HttpServletRequestWrapper {
  private static final HttpServletRequest UNSUPPORTED =
      UnsupportedMethods.of(HttpServletRequest.class);

  private final Caller caller;
  private final String remoteAddress;
  private final ServletContext context;
  private final String contextPath;
  private final String method;
  private final String path;
  private final @Nullable String query;
  private final HeaderList headers;
  private final int bodyBytes;
  private final ServletInputStream body;
  private final Map<String, Object> attributes = new HashMap<>();

  /** Creates a call on the thread of {@code shared}; {@code target} is below the context path. */
  CallRequest(ApiRequest shared, String method, String target, HeaderList headers, byte[] body) {
    super(UNSUPPORTED);
    int mark = target.indexOf('?');
    this.caller = shared.caller();
    this.remoteAddress = shared.getRemoteAddr();
    this.context = shared.getServletContext();
    this.contextPath = shared.getContextPath();
    this.method = method;
    this.path = mark < 0 ? target : target.substring(0, mark);
    this.query = mark < 0 ? null : target.substring(mark + 1);
    this.headers = headers;
    this.bodyBytes = body.length;
    this.body = new DelegatingServletInputStream(new ByteArrayInputStream(body));
  }

  /** The caller of the shared request. */
  Caller caller() {
    return caller;
  }

  @Override
  public String getRemoteAddr() {
    return remoteAddress;
  }

  @Override
  public ServletContext getServletContext() {
    return context;
  }

  @Override
  public String getContextPath() {
    return contextPath;
  }

  @Override
  public String getMethod() {
    return method;
  }

  @Override
  public String getRequestURI() {
    return contextPath.isEmpty() ? path : contextPath + path;
  }

  @Override
  public String getServletPath() {
    return path;
  }

  @Override
  public @Nullable String getQueryString() {
    return query;
  }

  @Override
  public @Nullable String getHeader(String name) {
    return headers.first(name);
  }

  @Override
  public Enumeration<String> getHeaders(String name) {
    return Collections.enumeration(headers.values(name));
  }

  @Override
  public Enumeration<String> getHeaderNames() {
    return Collections.enumeration(headers.names());
  }

  @Override
  public @Nullable String getContentType() {
    return headers.first(HttpHeaders.CONTENT_TYPE);
  }

  @Override
  public int getContentLength() {
    return bodyBytes;
  }

  @Override
  public long getContentLengthLong() {
    return bodyBytes;
  }

  @Override
  public ServletInputStream getInputStream() {
    return body;
  }

  @Override
  public @Nullable Object getAttribute(String name) {
    return attributes.get(name);
  }

  @Override
  public void setAttribute(String name, Object value) {
    attributes.put(name, value);
  }

  @Override
  public void removeAttribute(String name) {
    attributes.remove(name);
  }
}
