package io.varve.web.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.tomcat.util.http.MimeHeaders;
import org.springframework.http.HttpHeaders;

/**
 * Exempts watches from response compression. There may be thousands of watches, and a compressor
 * takes more memory than the rest of a watch. Tomcat chooses by media type alone, which watches
 * share with scans, so this valve removes the request header that asks for compression.
 *
 * <p>It also removes {@code TE} from every request: Tomcat would obey it even for single entries,
 * with a transfer coding that few clients decode.
 */
final class CompressionExemptionValve extends ValveBase {
  CompressionExemptionValve() {
    super(true);
  }

  @Override
  public void invoke(Request request, Response response) throws IOException, ServletException {
    MimeHeaders headers = request.getCoyoteRequest().getMimeHeaders();
    headers.removeHeader(HttpHeaders.TE);
    if ("/v1/watch".equals(request.getServletPath())) {
      headers.removeHeader(HttpHeaders.ACCEPT_ENCODING);
    }
    getNext().invoke(request, response);
  }
}
