package io.varve.web.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.tomcat.util.http.MimeHeaders;
import org.springframework.http.HttpHeaders;

/**
 * Exempts watches from response compression. There may be thousands of them, and a compressor takes
 * more memory than the rest of a watch. Tomcat chooses by media type alone, which watches share
 * with scans, so this valve removes the request headers that ask for compression.
 */
final class UncompressedWatchValve extends ValveBase {
  UncompressedWatchValve() {
    super(true);
  }

  @Override
  public void invoke(Request request, Response response) throws IOException, ServletException {
    if ("/v1/watch".equals(request.getServletPath())) {
      MimeHeaders headers = request.getCoyoteRequest().getMimeHeaders();
      headers.removeHeader(HttpHeaders.ACCEPT_ENCODING);
      headers.removeHeader(HttpHeaders.TE);
    }
    getNext().invoke(request, response);
  }
}
