package io.varve.web.request;

import io.varve.web.http.RawRequestPath;
import io.varve.web.limits.ByteBudget;
import jakarta.servlet.RequestDispatcher;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletRequestWrapper;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.web.servlet.HandlerMapping;

/** A call that is an HTTP request of its own. */
public final class RestCall extends ApiCall {
  private final HttpServletRequest request;
  private HttpServletResponse response;

  RestCall(HttpServletRequest request, HttpServletResponse response, ByteBudget.Share budget) {
    super(budget);
    this.request = request;
    this.response = response;
  }

  /** Returns the call of any request, even of one that Tomcat has refused before the filters. */
  public static RestCall of(HttpServletRequest request, HttpServletResponse response) {
    ApiRequest known = ApiRequest.find(request);
    if (known != null) {
      known.call().respondWith(response);
      return known.call();
    }
    var unparsed = new RestCall(request, response, new ByteBudget(0).open());
    var _ = unparsed.markAudited();
    return unparsed;
  }

  /** Sets the response, or the wrapper of it that a filter has made. */
  public void respondWith(HttpServletResponse wrapper) {
    response = wrapper;
  }

  @Override
  public String method() {
    return request.getMethod();
  }

  @Override
  public String path() {
    return RawRequestPath.of(request);
  }

  @Override
  public String contextPath() {
    return request.getContextPath();
  }

  /** Returns the path that the client asked for, even if the server has forwarded the request. */
  @Override
  public String uri() {
    // There is none where the request line could not be read.
    return request.getAttribute(RequestDispatcher.ERROR_REQUEST_URI) instanceof String original
        ? original
        : Objects.requireNonNullElse(request.getRequestURI(), "/");
  }

  @Override
  public boolean isOfApi() {
    return request instanceof ApiRequest known
        && (known.area() == RawRequestPath.Area.API || known.getServletPath().startsWith("/v1/"));
  }

  @Override
  public boolean isPublic() {
    return request instanceof ApiRequest known && known.area().isPublic();
  }

  @Override
  public @Nullable String route() {
    return request.getAttribute(HandlerMapping.BEST_MATCHING_PATTERN_ATTRIBUTE)
            instanceof String ofSpring
        ? ofSpring
        : super.route();
  }

  @Override
  public @Nullable String queryString() {
    return request.getQueryString();
  }

  @Override
  public String remoteAddress() {
    return request.getRemoteAddr();
  }

  @Override
  public List<String> headerNames() {
    return Collections.list(request.getHeaderNames());
  }

  @Override
  public List<String> headers(String name) {
    return Collections.list(request.getHeaders(name));
  }

  @Override
  public @Nullable String header(String name) {
    return request.getHeader(name);
  }

  @Override
  public long contentLength() {
    return request.getContentLengthLong();
  }

  /** Whether the original request has a body. A decompressed request has no length to check. */
  @Override
  public boolean hasBody() {
    ServletRequest sent = request;
    while (sent.getContentLengthLong() < 0 && sent instanceof ServletRequestWrapper wrapper) {
      sent = wrapper.getRequest();
    }
    return sent.getContentLengthLong() > 0 || header(HttpHeaders.TRANSFER_ENCODING) != null;
  }

  @Override
  public InputStream body() throws IOException {
    return request.getInputStream();
  }

  @Override
  public void restoreBody(byte[] bytes) {
    ApiRequest.of(request).decorateBody(_ -> new ByteArrayInputStream(bytes));
  }

  @Override
  public boolean isAbandoned() {
    return ClientDisconnectValve.isClosedByClient(request);
  }

  @Override
  public int status() {
    return response.getStatus();
  }

  @Override
  public void setStatus(int status) {
    response.setStatus(status);
  }

  @Override
  public @Nullable String responseHeader(String name) {
    return response.getHeader(name);
  }

  @Override
  public void setHeader(String name, String value) {
    response.setHeader(name, value);
  }

  @Override
  public void addHeader(String name, String value) {
    response.addHeader(name, value);
  }

  @Override
  public OutputStream respond(@Nullable String contentType, long length) throws IOException {
    if (contentType != null) {
      response.setContentType(contentType);
    }
    response.setContentLengthLong(length);
    return response.getOutputStream();
  }

  @Override
  public boolean isCommitted() {
    return response.isCommitted();
  }

  @Override
  public void discardResponse() {
    response.resetBuffer();
  }
}
