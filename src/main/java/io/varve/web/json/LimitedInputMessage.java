package io.varve.web.json;

import java.io.InputStream;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpInputMessage;

/**
 * A body to parse, within its limit.
 *
 * @param body its bytes
 * @param headers the headers of the request
 * @param isBuffered whether the heap holds all of it, since it is large: a pool parses it then
 */
public record LimitedInputMessage(InputStream body, HttpHeaders headers, boolean isBuffered)
    implements HttpInputMessage {
  @Override
  public InputStream getBody() {
    return body;
  }

  @Override
  public HttpHeaders getHeaders() {
    return headers;
  }
}
