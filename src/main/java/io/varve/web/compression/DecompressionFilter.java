package io.varve.web.compression;

import io.varve.web.http.RawRequestPath;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.http.HttpHeaders;

/** Decompresses the request bodies of the API. Tomcat compresses the responses. */
public final class DecompressionFilter implements Filter {
  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    var httpRequest = (HttpServletRequest) request;
    if (httpRequest.getHeader(HttpHeaders.CONTENT_ENCODING) == null
        || RawRequestPath.area(httpRequest) != RawRequestPath.Area.API) {
      chain.doFilter(request, response);
      return;
    }
    try (var decompressed = new DecompressedRequest(httpRequest, (HttpServletResponse) response)) {
      chain.doFilter(decompressed, response);
    }
  }
}
