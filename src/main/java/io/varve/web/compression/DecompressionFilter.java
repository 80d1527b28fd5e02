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
    var asked = (HttpServletRequest) request;
    var answer = (HttpServletResponse) response;
    RawRequestPath.Area area = RawRequestPath.area(asked);
    if (area == RawRequestPath.Area.HEALTH) {
      chain.doFilter(request, response);
      return;
    }
    boolean isDecoded = area == RawRequestPath.Area.API && DecompressedRequest.isNeeded(asked);
    try (var coded = new CodedResponse(asked, answer, pools);
        var decoded = isDecoded ? new DecompressedRequest(asked, answer, pools) : null) {
      chain.doFilter(decoded == null ? asked : decoded, coded);
      coded.finish();
      CompleteResponseValve.note(asked);
    }
  }
}
