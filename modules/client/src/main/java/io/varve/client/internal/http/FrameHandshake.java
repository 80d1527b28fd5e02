package io.varve.client.internal.http;

import io.varve.client.internal.frames.WebSockets;
import java.io.IOException;
import java.net.ProtocolException;
import java.security.SecureRandom;
import java.util.Base64;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;

/** Opens the WebSocket for frames, by the same route and with the same TLS as a request. */
final class FrameHandshake {
  private static final int SWITCHING_PROTOCOLS = 101;
  private static final int KEY_BYTES = 16;

  private FrameHandshake() {}

  /**
   * Returns a connection on which the server has answered a ping, so no proxy holds messages back.
   */
  static FrameConnection open(ConnectionPool pool, Exchange exchange)
      throws IOException, HttpException {
    long generation = exchange.endpoint().generation();
    var random = new SecureRandom();
    byte[] nonce = new byte[KEY_BYTES];
    random.nextBytes(nonce);
    String key = Base64.getEncoder().encodeToString(nonce);
    HttpUriRequestBase request = exchange.request();
    request.setHeader("Host", request.getAuthority().toString());
    request.setHeader("User-Agent", ConnectionPool.USER_AGENT);
    request.setHeader("Connection", "Upgrade");
    request.setHeader("Upgrade", "websocket");
    request.setHeader("Sec-WebSocket-Version", "13");
    request.setHeader("Sec-WebSocket-Key", key);
    var http = new HttpConnection(/* isShared= */ true);
    try {
      pool.connect(exchange, http);
      ClassicHttpResponse response = RequestExecutor.headOf(request, http);
      Header accept = response.getFirstHeader("Sec-WebSocket-Accept");
      if (response.getCode() != SWITCHING_PROTOCOLS
          || accept == null
          || !accept.getValue().equals(WebSockets.accept(key))) {
        throw new ProtocolException(
            "The WebSocket was refused with status " + response.getCode() + ".");
      }
      Header node = response.getFirstHeader(Endpoint.NODE_HEADER);
      var connection =
          new FrameConnection(
              http, exchange, generation, node == null ? null : node.getValue(), random);
      connection.ping();
      return connection;
    } catch (IOException | HttpException | RuntimeException e) {
      http.close();
      throw e;
    } finally {
      pool.watchdog().remove(exchange);
    }
  }
}
