package io.varve.web.compression;

import io.varve.web.http.RawRequestPath;
import io.varve.web.request.ApiFilter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.springframework.http.HttpHeaders;

/** Decompresses the request bodies of the API. Tomcat compresses the responses. */
public final class DecompressionFilter implements ApiFilter {
  @Override
  public void filter(ApiRequest request, HttpServletResponse response, Chain chain)
      throws IOException, ServletException {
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
}
