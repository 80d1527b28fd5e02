package io.varve.web.calls;

import io.varve.model.StoreErrors;
import io.varve.web.http.PercentEncoding;
import io.varve.web.request.ApiRequest;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Reads the calls in the body of a shared request. Integers are big-endian. A text is its length in
 * 2 bytes, followed by printable ASCII.
 *
 * <pre>
 * for each call:
 *   | method, text | target, text | number of headers, 2 | name and value of each, texts |
 *   | length of the body, 4 | body |
 * </pre>
 */
final class CallDecoder {
  static final int MAX_CALLS = 128;

  private static final int MAX_HEADERS = 100;
  private static final Set<String> METHODS = Set.of("GET", "PUT", "POST", "DELETE");

  /** The paths that can be shared. Their handlers use only what {@link CallRequest} offers. */
  private static final List<String> PATHS =
      List.of("/v1/kv", "/v1/txn", "/v1/transactions", "/v1/batch", "/v1/pop");

  /** Headers that only the shared request may have, because a call would ignore them. */
  private static final List<String> OF_THE_REQUEST =
      List.of("Authorization", "Content-Encoding", "Content-Length", "Transfer-Encoding");

  private final ByteBuffer body;

  private CallDecoder(byte[] body) {
    this.body = ByteBuffer.wrap(body);
  }

  /** Returns the calls of {@code request}. Throws {@code MALFORMED_REQUEST} if any is malformed. */
  static List<CallRequest> decode(ApiRequest request, byte[] body) {
    var decoder = new CallDecoder(body);
    List<CallRequest> calls = new ArrayList<>();
    try {
      while (decoder.body.hasRemaining()) {
        require(calls.size() < MAX_CALLS, "A request carries at most " + MAX_CALLS + " calls.");
        calls.add(decoder.call(request));
      }
    } catch (BufferUnderflowException _) {
      throw StoreErrors.malformed("body", "The body ends within a call.");
    }
    return calls;
  }

  private CallRequest call(ApiRequest request) {
    String method = text();
    String target = text();
    require(
        METHODS.contains(method) && PATHS.stream().anyMatch(target::startsWith),
        "Only calls on keys and transactions can be shared.");
    require(
        target.indexOf('%') < 0 || PercentEncoding.decode(target) != null,
        "The target of a call is not percent-encoded correctly.");
    int count = Short.toUnsignedInt(body.getShort());
    require(count <= MAX_HEADERS, "A call has at most " + MAX_HEADERS + " headers.");
    var headers = new HeaderList();
    for (int i = 0; i < count; i++) {
      headers.add(text(), text());
    }
    for (String name : OF_THE_REQUEST) {
      if (headers.first(name) != null) {
        throw StoreErrors.malformed(name, "Only the request can have this header, not its calls.");
      }
    }
    return new CallRequest(
        request.getServletContext(),
        request.getRemoteAddr(),
        method,
        target,
        headers,
        bytes(body.getInt()));
  }

  private String text() {
    byte[] ascii = bytes(Short.toUnsignedInt(body.getShort()));
    for (byte each : ascii) {
      require(
          each >= ' ' && each <= '~',
          "The target and the headers of a call must be printable ASCII.");
    }
    return new String(ascii, StandardCharsets.ISO_8859_1);
  }

  private byte[] bytes(int length) {
    require(length >= 0 && length <= body.remaining(), "The body ends within a call.");
    byte[] bytes = new byte[length];
    body.get(bytes);
    return bytes;
  }

  private static void require(boolean holds, String rule) {
    if (!holds) {
      throw StoreErrors.malformed("body", rule);
    }
  }
}
