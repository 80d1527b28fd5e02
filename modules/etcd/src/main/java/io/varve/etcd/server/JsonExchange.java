package io.varve.etcd.server;

import com.google.gson.JsonParseException;
import com.google.gson.JsonStreamParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.varve.etcd.kv.HeapMeter;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.Credentials;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.EtcdSettings;
import java.io.BufferedWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** One call of the JSON gateway. All its requests are read before the first is served. */
final class JsonExchange implements Exchange {
  private static final JsonFormat.Printer PRINTER =
      JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

  /** The heap that one byte of a body uses in its three forms: text, JSON tree and message. */
  private static final int HEAP_PER_BYTE = 8;

  private static final int STEP_BYTES = 16 << 10;

  private final Method method;
  private final HttpCall http;
  private final Allocation allocation;
  private final Signal signal = new Signal();
  private final Queue<Message> requests = new ArrayDeque<>();

  /** Null until the response has begun. */
  private @Nullable OutputStream body;

  private boolean hasFailed;
  private boolean isStranger;

  JsonExchange(Method method, HttpCall http, Allocation allocation) {
    this.method = method;
    this.http = http;
    this.allocation = allocation;
  }

  /**
   * Reads the requests, which follow each other in the body. An empty body is an empty request.
   *
   * @param isKnown whether the call has valid credentials; if not, the body must be short, and is
   *     not charged to the heap that callers share
   */
  void read(int maxMessageBytes, boolean isKnown) throws IOException {
    isStranger = !isKnown;
    String text = readText(isStranger ? EtcdSettings.STRANGER_BYTES : 2L * maxMessageBytes);
    try {
      JsonStreamParser values = new JsonStreamParser(text);
      while (!text.isBlank() && values.hasNext()) {
        requests.add(GatewayJson.parse(values.next(), method.newRequest()));
        if (method.hasOneRequest() || isStranger) {
          break; // etcd ignores the rest
        }
      }
    } catch (JsonParseException | InvalidProtocolBufferException | IllegalStateException _) {
      // The message of the parser would quote values.
      throw EtcdException.malformed(
          "The body is not the JSON of a %s, with bytes in base64."
              .formatted(method.newRequest().getDescriptorForType().getFullName()));
    }
    if (requests.isEmpty() && method.hasOneRequest()) {
      requests.add(method.newRequest().build());
    }
    if (requests.stream().anyMatch(request -> request.getSerializedSize() > maxMessageBytes)) {
      throw EtcdError.REQUEST_TOO_LARGE.exception();
    }
    if (!method.hasOneResponse() && !isStranger) { // a stream lasts, and holds only its messages
      long heldBytes =
          requests.stream()
              .mapToLong(request -> HeapMeter.ofEntry(request.getSerializedSize()))
              .sum();
      allocation.remove(Math.max(0, (long) HEAP_PER_BYTE * text.length() - heldBytes));
    }
  }

  private String readText(long maxBytes) throws IOException {
    InputStream input = http.body();
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (byte[] part = input.readNBytes(STEP_BYTES); part.length > 0; ) {

      if (all.size() + part.length > maxBytes) {
        throw EtcdError.REQUEST_TOO_LARGE.exception();
      }
      if (!isStranger && !allocation.tryAdd((long) HEAP_PER_BYTE * part.length)) {
        throw EtcdError.TOO_MANY_REQUESTS.exception();
      }
      all.writeBytes(part);
      part = input.readNBytes(STEP_BYTES);
    }
    return all.toString(StandardCharsets.UTF_8);
  }

  /** Sends a line of JSON. If it is the first line, the response begins with {@code status}. */
  void sendLine(int status, String json) throws IOException {
    byte[] line = (json + '\n').getBytes(StandardCharsets.UTF_8);
    OutputStream out = body(status);
    if (method.hasOneResponse()) {
      out.write(line);
    } else {
      http.sendChunk(ByteBuffer.wrap(line));
    }
  }

  private OutputStream body(int status) throws IOException {
    if (body == null) {
      body = http.respond(status, JsonGateway.JSON);
    }
    return body;
  }

  /** Sends a response, and blocks while the client does not read. */
  @Override
  public void send(Message response) {
    try {
      if (method.hasOneResponse()) {
        try (Writer out = writerOf(body(HttpURLConnection.HTTP_OK))) {
          PRINTER.appendTo(response, out);
        }
      } else {
        sendInStream(response);
      }
    } catch (IOException _) {
      hasFailed = true;
      throw EtcdError.CANCELED.exception();
    }
  }

  /**
   * Sends a message of a stream. The whole message is encoded first, because a chunk begins with
   * its length.
   */
  private void sendInStream(Message response) throws IOException {
    var json = new Chunk(response.getSerializedSize());
    Writer out = writerOf(json);
    PRINTER.appendTo(response, out.append("{\"result\":"));
    out.append("}\n").flush();
    var _ = body(HttpURLConnection.HTTP_OK);
    http.sendChunk(json.bytes());
  }

  /**
   * A buffer that is allocated large enough for the values in base64, and is sent without a copy.
   */
  private static final class Chunk extends ByteArrayOutputStream {
    private static final int HEADER_BYTES = 1024;

    Chunk(int serializedBytes) {
      super(serializedBytes / 3 * 4 + HEADER_BYTES);
    }

    ByteBuffer bytes() {
      return ByteBuffer.wrap(buf, 0, count);
    }
  }

  private static Writer writerOf(OutputStream out) {
    return new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
  }

  @Override
  public void sendEncoded(ByteString response) {
    send(method.parseResponse(response));
  }

  @Override
  public Credentials credentials() {
    return http.credentials();
  }

  @Override
  public void setCaller(@Nullable String callerId) {
    http.setCaller(callerId);
    if (callerId != null) {
      allocation.chargeTo(callerId);
    }
  }

  @Override
  public boolean isStranger() {
    return isStranger;
  }

  @Override
  public boolean hasAllRequests() {
    return true;
  }

  @Override
  public boolean requiresLeader() {
    return "true".equals(http.header("Grpc-Metadata-Hasleader"));
  }

  @Override
  public boolean isOnHttpPort() {
    return http.isOnHttpPort();
  }

  @Override
  public String authority() {
    return http.authority();
  }

  @Override
  public Allocation allocation() {
    return allocation;
  }

  @Override
  public Signal signal() {
    return signal;
  }

  @Override
  public @Nullable Message poll() {
    return requests.poll();
  }

  @Override
  public boolean isExhausted() {
    return requests.isEmpty();
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public boolean isCanceled() {
    hasFailed = hasFailed || http.isClosedByClient();
    return hasFailed;
  }
}
