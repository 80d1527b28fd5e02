package io.varve.web.calls;

import io.varve.web.http.DelegatingServletInputStream;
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
 * A call of a shared request, or a forwarded call, as a request of its own. A method that is not
 * overridden here throws. For one thread at a time.
 */
public final class CallRequest extends HttpServletRequestWrapper {
  private static final HttpServletRequest UNSUPPORTED =
      UnsupportedMethods.of(HttpServletRequest.class);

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

  /** Creates a call; {@code target} is below the context path. */
  public CallRequest(
      ServletContext context,
      String remoteAddress,
      String method,
      String target,
      HeaderList headers,
      byte[] body) {
    super(UNSUPPORTED);
    int mark = target.indexOf('?');
    this.remoteAddress = remoteAddress;
    this.context = context;
    this.contextPath = context.getContextPath();
    this.method = method;
    this.path = mark < 0 ? target : target.substring(0, mark);
    this.query = mark < 0 ? null : target.substring(mark + 1);
    this.headers = headers;
    this.bodyBytes = body.length;
    this.body = new DelegatingServletInputStream(new ByteArrayInputStream(body));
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
