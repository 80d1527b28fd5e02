package io.varve.web.compression;

import io.varve.model.api.StoreException;
import io.varve.web.http.DelegatingServletInputStream;
import io.varve.web.http.RawRequestPath;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Enumeration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * A request whose compressed body is decoded as it is read, so its length is unknown. An unknown
 * coding is refused when the body is read. Used by one thread.
 */
public final class DecompressedRequest extends HttpServletRequestWrapper implements AutoCloseable {
  private final HttpServletResponse response;
  private final Deque<InputStream> open = new ArrayDeque<>();
  private @Nullable ServletInputStream body;

  private DecompressedRequest(HttpServletRequest request, HttpServletResponse response) {
    super(request);
    this.response = response;
  }

  /** A filter that decompresses the request bodies of the API. Tomcat compresses the responses. */
  public static void filter(ApiRequest request, HttpServletResponse response, ApiFilter.Chain chain)
      throws Exception {
    if (request.area() != RawRequestPath.Area.API
        || request.getHeader(HttpHeaders.CONTENT_ENCODING) == null) {
      chain.proceed(response);
      return;
    }
    try (var decompressed = new DecompressedRequest(request.delegate(), response)) {
      request.setRequest(decompressed);
      chain.proceed(response);
    }
  }

  @Override
  public ServletInputStream getInputStream() throws IOException {
    if (body != null) {
      return body;
    }
    List<ContentCoding> codings = codings();
    InputStream decoded = super.getInputStream();
    long contentLength = super.getContentLengthLong();
    for (ContentCoding coding : codings.reversed()) {
      decoded = new DecompressingInputStream(decoded, coding, contentLength);
      open.add(decoded);
      contentLength = -1;
    }
    body = new DelegatingServletInputStream(decoded);
    return body;
  }

  private List<ContentCoding> codings() {
    try {
      return ContentCoding.parse(Collections.list(super.getHeaders(HttpHeaders.CONTENT_ENCODING)));
    } catch (StoreException e) {
      // Names the codings that are supported (RFC 9110, section 15.5.16).
      response.setHeader(HttpHeaders.ACCEPT_ENCODING, ContentCoding.KNOWN);
      throw e;
    }
  }

  @Override
  public BufferedReader getReader() {
    throw new IllegalStateException("A decompressed body has no reader; use getInputStream().");
  }

  @Override
  public int getContentLength() {
    return -1;
  }

  @Override
  public long getContentLengthLong() {
    return -1;
  }

  @Override
  public @Nullable String getHeader(String name) {
    return isHidden(name) ? null : super.getHeader(name);
  }

  @Override
  public Enumeration<String> getHeaders(String name) {
    return isHidden(name) ? Collections.emptyEnumeration() : super.getHeaders(name);
  }

  @Override
  public int getIntHeader(String name) {
    return isHidden(name) ? -1 : super.getIntHeader(name);
  }

  @Override
  public Enumeration<String> getHeaderNames() {
    List<String> names = Collections.list(super.getHeaderNames());
    return Collections.enumeration(names.stream().filter(name -> !isHidden(name)).toList());
  }

  /** Whether a header must be hidden because it describes only the compressed body. */
  private static boolean isHidden(String name) {
    return name.equalsIgnoreCase(HttpHeaders.CONTENT_ENCODING)
        || name.equalsIgnoreCase(HttpHeaders.CONTENT_LENGTH);
  }

  /** Frees the decoders; the body cannot be read after that. */
  @Override
  public void close() throws IOException {
    for (InputStream decoder : open) {
      decoder.close();
    }
  }
}
