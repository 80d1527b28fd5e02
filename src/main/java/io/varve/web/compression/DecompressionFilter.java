package io.varve.web.compression;

import io.varve.web.http.RawRequestPath;
import io.varve.web.limits.WorkPools;
import io.varve.web.tomcat.CompleteResponseValve;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/**
 * Decodes bodies that clients have compressed, and compresses answers for clients that accept it.
 */
public final class DecompressionFilter implements Filter {
  private final WorkPools pools;

  public DecompressionFilter(WorkPools pools) {
    this.pools = pools;
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws ServletException, IOException {
    var httpRequest = (HttpServletRequest) request;
    var httpResponse = (HttpServletResponse) response;
    RawRequestPath.Area area = RawRequestPath.area(httpRequest);
    if (area == RawRequestPath.Area.HEALTH) {
      chain.doFilter(request, response);
      return;
    }
    boolean isDecoded =
        area == RawRequestPath.Area.API && DecompressedRequest.isNeeded(httpRequest);
    try (var coded = new CodedResponse(httpRequest, httpResponse, pools);
        var decoded =
            isDecoded ? new DecompressedRequest(httpRequest, httpResponse, pools) : null) {
      chain.doFilter(decoded == null ? httpRequest : decoded, coded);
      coded.finish();
      CompleteResponseValve.note(httpRequest);
    }
  }
}
