package io.varve.client.internal.http;

import io.varve.client.FailureKind;
import io.varve.client.VarveValue;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One {@code POST /v1/calls}, which carries calls for the same node with the same credentials. The
 * format is described in docs/reference/client-protocol.md. Not thread-safe.
 */
final class SharedRequest {
  /** A call above this size is sent separately, so that other calls need not wait for its bytes. */
  static final int MAX_CALL_BYTES = 16 << 10;

  private static final int MAX_BYTES = 64 << 10;
  private static final int MAX_CALLS = 128;
  private static final String MEDIA_TYPE = "application/vnd.varve.calls";
  private static final Call CALL = Call.of("POST", "/v1/calls", Call.Kind.ONCE);

  private final List<QueuedCall> calls = new ArrayList<>();
  private int bytes;

  private SharedRequest() {}

  /**
   * Returns the size of a call in the body of a shared request, or {@link Integer#MAX_VALUE} if the
   * call cannot be part of a shared request.
   */
  static int bytesOf(Attempt attempt) {
    Call call = attempt.call();
    long bytes = 3L * Short.BYTES + call.method().length() + call.target().length();
    for (Headers.Header header : attempt.headers().all()) {
      if (!isPrintable(header.value())) {
        return Integer.MAX_VALUE;
      }
      bytes += 2L * Short.BYTES + header.name().length() + header.value().length();
    }
    return (int) Math.min(Integer.MAX_VALUE, bytes + Integer.BYTES + call.body().length());
  }

  private static boolean isPrintable(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return true;
  }

  /** Distributes a non-empty list of calls over requests. */
  static List<SharedRequest> pack(List<QueuedCall> calls) {
    record Route(String node, Headers credentials) {}
    List<SharedRequest> requests = new ArrayList<>();
    Map<Route, SharedRequest> filling = new HashMap<>();
    for (QueuedCall call : calls) {
      var route = new Route(call.attempt().node(), call.attempt().credentials());
      SharedRequest request = filling.get(route);
      if (request == null
          || request.calls.size() == MAX_CALLS
          || request.bytes + call.bytes() > MAX_BYTES) {
        request = new SharedRequest();
        filling.put(route, request);
        requests.add(request);
      }
      request.calls.add(call);
      request.bytes += call.bytes();
    }
    return requests;
  }

  List<QueuedCall> calls() {
    return calls;
  }

  /**
   * Sends the calls, and completes each call as soon as its own response has arrived. Never throws.
   *
   * @param onRefusal runs if the server or a proxy does not accept shared requests
   */
  void send(HttpSender sender, Runnable onRefusal) {
    QueuedCall first = calls.get(0);
    try {
      if (calls.size() == 1) {
        first.respond(sender.send(first.attempt(), first.deadlineNanos()));
        return;
      }
      Call call = CALL.body(VarveValue.of(encode(), MEDIA_TYPE));
      var attempt =
          new Attempt(call, first.attempt().node(), first.attempt().credentials(), call.headers());
      try (StreamedResponse response = sender.open(attempt, lastDeadlineNanos())) {
        if (response.status() == Response.SUCCESS
            && response.header("Content-Type").orElse("").startsWith(MEDIA_TYPE)) {
          receive(response);
        } else {
          refuse(response.readWhole(), onRefusal);
        }
      }
    } catch (IOException | RuntimeException | Error e) {
      calls.forEach(call -> call.fail(e));
    }
  }

  private long lastDeadlineNanos() {
    long last = calls.get(0).deadlineNanos();
    for (QueuedCall call : calls) {
      last = call.deadlineNanos() - last > 0 ? call.deadlineNanos() : last;
    }
    return last;
  }

  /** Completes all calls after the shared request as a whole got an unexpected response. */
  private void refuse(Response response, Runnable onRefusal) throws IOException {
    if (response.isSuccess()) {
      onRefusal.run();
      throw new IOException("The response to a shared request has another media type.");
    }
    FailureKind kind = FailureKind.of(response.problem());
    if (kind == FailureKind.REFUSED
        || response.status() == HttpURLConnection.HTTP_NOT_IMPLEMENTED) {
      if (response.status() != HttpURLConnection.HTTP_UNAUTHORIZED) {
        onRefusal.run();
      }
      calls.forEach(QueuedCall::sendAlone);
    } else {
      calls.forEach(call -> call.respond(response.to(call.attempt().call())));
    }
  }

  private byte[] encode() {
    ByteBuffer body = ByteBuffer.allocate(bytes);
    for (QueuedCall queued : calls) {
      Call call = queued.attempt().call();
      List<Headers.Header> headers = queued.attempt().headers().all();
      put(body, call.method());
      put(body, call.target());
      body.putShort((short) headers.size());
      for (Headers.Header header : headers) {
        put(body, header.name());
        put(body, header.value());
      }
      body.putInt(call.body().length()).put(call.body().bytes());
    }
    return body.array();
  }

  private static void put(ByteBuffer body, String text) {
    body.putShort((short) text.length()).put(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private void receive(StreamedResponse response) throws IOException {
    Map<Integer, ByteArrayOutputStream> begun = new HashMap<>();
    byte[] head = new byte[Short.BYTES + 1 + Integer.BYTES];
    int ended = 0;
    while (response.readNBytes(head, 0, head.length) == head.length) {
      ByteBuffer frame = ByteBuffer.wrap(head);
      int index = Short.toUnsignedInt(frame.getShort());
      boolean isLast = frame.get() == 1;
      int length = frame.getInt();
      byte[] piece = response.readNBytes(length);
      if (piece.length < length) {
        break;
      }
      if (!isLast || begun.containsKey(index)) {
        begun.computeIfAbsent(index, unused -> new ByteArrayOutputStream()).writeBytes(piece);
      }
      if (isLast) {
        ByteArrayOutputStream pieces = begun.remove(index);
        QueuedCall call = calls.get(index);
        call.respond(decode(call.attempt().call(), pieces == null ? piece : pieces.toByteArray()));
        ended++;
      }
    }
    if (ended < calls.size()) {
      throw new EOFException("The shared response has ended without the response to this call.");
    }
  }

  private static Response decode(Call call, byte[] bytes) {
    ByteBuffer response = ByteBuffer.wrap(bytes);
    int status = response.getShort();
    int count = response.getShort();
    List<Headers.Header> headers = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      headers.add(new Headers.Header(text(response), text(response)));
    }
    return new Response(
        call,
        status,
        new Headers(headers),
        Arrays.copyOfRange(bytes, response.position(), bytes.length));
  }

  private static String text(ByteBuffer source) {
    byte[] text = new byte[Short.toUnsignedInt(source.getShort())];
    source.get(text);
    return new String(text, StandardCharsets.ISO_8859_1);
  }
}
