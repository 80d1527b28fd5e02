package io.varve.bench.http;

import static io.varve.bench.http.LoadWorkload.GET;
import static io.varve.bench.http.LoadWorkload.PUT;
import static io.varve.bench.http.MessageCodec.bigEndian;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Only a response that confirms a put, or has the value of the key, counts as good. */
final class ProtocolTest {
  private static final String KEY = "key000000007";
  private static final String VALUE = KEY + "abcd";
  private static final Entries ENTRIES = new Entries(10, VALUE.length());

  @Test
  void http_rejectsBadResponses() throws IOException {
    Protocol protocol = new HttpProtocol("host", ENTRIES);
    checkGets(protocol, value -> http(200, value), http(404, VALUE));
    checkPuts(protocol, http(200, "{\"revision\":1}"), http(503, "{\"revision\":1}"));
  }

  @Test
  void resp_rejectsBadResponses() throws IOException {
    Protocol protocol = new RespProtocol(ENTRIES);
    checkGets(protocol, value -> "$" + value.length() + "\r\n" + value + "\r\n", "$-1\r\n");
    checkPuts(protocol, "+OK\r\n", "-ERR no space\r\n");
  }

  @Test
  void postgres_rejectsBadResponses() throws IOException {
    Protocol protocol = new PostgresProtocol(ENTRIES);
    String ready = postgres('Z', "I");
    String inserted = postgres('C', "INSERT 0 1\0");
    checkGets(
        protocol,
        value -> postgres('D', bigEndian(1, 2) + bigEndian(value.length(), 4) + value) + ready,
        postgres('C', "SELECT 0\0") + ready);
    checkPuts(protocol, inserted + ready, inserted + postgres('E', "Mcannot commit\0\0") + ready);
  }

  @Test
  void etcdGrpc_rejectsBadResponses() throws IOException {
    Protocol protocol = new EtcdGrpcProtocol("host", ENTRIES);
    String header = field(1, "");
    String trailers = frame(1, 5, "");
    checkGets(
        protocol,
        value -> grpc(header + field(2, field(1, KEY) + "\020\001" + field(5, value))) + trailers,
        grpc(header) + trailers);
    checkPuts(protocol, grpc(header) + trailers, trailers);
  }

  private static void checkGets(Protocol protocol, UnaryOperator<String> found, String missing)
      throws IOException {
    Codec codec = protocol.newCodec(GET);
    assertThat(isGood(codec, found.apply(VALUE))).as("the value").isTrue();
    assertThat(isGood(codec, missing)).as("no value").isFalse();
    assertThat(isGood(codec, found.apply("key000000008abcd"))).as("another key's").isFalse();
    assertThat(isGood(codec, found.apply(KEY))).as("a part of the value").isFalse();
  }

  private static void checkPuts(Protocol protocol, String confirmed, String failed)
      throws IOException {
    Codec codec = protocol.newCodec(PUT);
    assertThat(isGood(codec, confirmed)).as("confirmed").isTrue();
    assertThat(isGood(codec, failed)).as("failed").isFalse();
  }

  /** Delivers a response byte by byte. */
  private static boolean isGood(Codec codec, String response) throws IOException {
    var _ = codec.begin(ByteBuffer.allocate(0));
    byte[] bytes = response.getBytes(ISO_8859_1);
    for (int i = 0; i < bytes.length; i++) {
      boolean isComplete =
          codec.readFrom(Channels.newChannel(new ByteArrayInputStream(bytes, i, 1)));
      assertThat(isComplete).as("complete after byte %s", i).isEqualTo(i == bytes.length - 1);
    }
    return codec.failure(KEY.getBytes(ISO_8859_1)) == null;
  }

  private static String http(int status, String body) {
    return "HTTP/1.1 %s\r\nContent-Length: %s\r\n\r\n%s".formatted(status, body.length(), body);
  }

  private static String postgres(char type, String body) {
    return type + bigEndian(4 + body.length(), 4) + body;
  }

  private static String field(int number, String content) {
    return bigEndian((number << 3) | 2, 1) + bigEndian(content.length(), 1) + content;
  }

  /** Returns the headers and the message of a response. */
  private static String grpc(String message) {
    return frame(1, 4, "") + frame(0, 0, "\0" + bigEndian(message.length(), 4) + message);
  }

  private static String frame(int type, int flags, String payload) {
    String head = bigEndian(payload.length(), 3) + bigEndian(type, 1) + bigEndian(flags, 1);
    return head + bigEndian(1, 4) + payload;
  }
}
