package io.varve.web.data.bulk;

import static io.varve.web.Api.assertProblem;
import static io.varve.web.Api.assertStateHeaders;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.web.Api;
import io.varve.web.Api.Problem;
import io.varve.web.Api.Response;
import io.varve.web.VarveServer;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.context.TestPropertySource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Bulk loads, in chunks of two entries. */
@VarveServer
@TestPropertySource(
    properties = {
      "override.AdaptiveBatchSettings.minChunk=2",
      "override.AdaptiveBatchSettings.maxChunk=2",
      "varve.limits.key-bytes=16B",
      "varve.limits.value-bytes=100B",
      "override.WebLimits.requestBytes=400B"
    })
final class BulkIT {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final String[] NDJSON = {"Content-Type", "application/x-ndjson"};

  @LocalServerPort private int port;
  private Api api = new Api(0);

  @BeforeEach
  void connect() {
    api = new Api(port);
  }

  private static String put(String key) {
    return "{\"put\":{\"key\":\"" + key + "\",\"value\":\"v\"}}\n";
  }

  private Response load(String body) {
    return api.send("POST", "/v1/bulk", body, NDJSON);
  }

  /** The response without its measurements, which must be there. */
  private static String withoutRates(Response response) {
    return response
        .body()
        .replaceAll("(\"[a-zA-Z]*[oO]psPerSecond\"):[0-9]+", "$1:0")
        .replaceAll("\"rsd\":[0-9]+\\.[0-9]+(E-4)?", "\"rsd\":0");
  }

  private static String chunk(int number, int operations, long revision) {
    return "{\"chunk\":"
        + number
        + ",\"operations\":"
        + operations
        + ",\"revision\":"
        + revision
        + ",\"opsPerSecond\":0,\"rsd\":0}\n";
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void load_reportsEachChunk(boolean chunked) {
    long before = api.put("/v1/kv/before", "v").revision();
    String body = put("all/1") + put("all/2") + put("all/3") + put("all/4") + put("all/5");
    Response response =
        chunked
            ? api.sendChunked("POST", "/v1/bulk", body.getBytes(UTF_8), NDJSON)
            : load(body.strip());
    assertThat(withoutRates(response))
        .isEqualTo(
            chunk(1, 2, before + 1)
                + chunk(2, 2, before + 2)
                + chunk(3, 1, before + 3)
                + "{\"done\":true,\"operations\":5,\"chunks\":3,\"finalChunk\":2,"
                + "\"averageOpsPerSecond\":0,\"bestOpsPerSecond\":0,\"rsd\":0,\"revision\":"
                + (before + 3)
                + "}\n");
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.header("Content-Type")).isEqualTo("application/x-ndjson");
    assertThat(response.header("X-Accel-Buffering")).isEqualTo("no");
    assertThat(response.header("Content-Length")).isEmpty();
    assertStateHeaders(response);
    assertThat(api.get("/v1/entries?prefix=all/").json().get("entries")).hasSize(5);
  }

  @Test
  void load_empty() {
    assertThat(load("").body())
        .isEqualTo(
            """
            {"done":true,"operations":0,"chunks":0,"finalChunk":2,"averageOpsPerSecond":0,\
            "bestOpsPerSecond":0,"rsd":0.0}
            """);
  }

  @Test
  void load_acceptsTypedPutsBinaryPutsAndDeletes() {
    api.put("/v1/kv/gone", "v");
    String typed = "{\"put\":{\"key\":\"typed\",\"value\":\"v\",\"contentType\":\"text/csv\"}}";
    String bytes = "{\"put\":{\"value\":{\"base64\":\"/w==\"},\"key\":{\"base64\":\"/w==\"}}}";
    String delete = "  {\"delete\":{\"key\":\"gone\"}}  ";
    Response response = load(typed + "\r\n\n" + bytes + "\n" + delete + "\n");
    assertThat(response.body()).contains("\"done\":true,\"operations\":3,\"chunks\":2,");
    assertThat(api.get("/v1/kv/typed").header("Content-Type")).isEqualTo("text/csv");
    assertThat(api.get("/v1/kv-b64/_w").bytes()).containsExactly((byte) 0xFF);
    assertThat(api.get("/v1/kv/gone").status()).isEqualTo(404);
  }

  /** Lines count, not keys: a client must know where to go on. */
  @Test
  void load_countsARepeatedKeyAsTwoOperations() {
    Response response = load(put("twice") + put("twice") + put("other") + put("more"));
    assertThat(withoutRates(response)).contains("{\"chunk\":1,\"operations\":3,");
    assertThat(response.body()).contains("\"done\":true,\"operations\":4,\"chunks\":2,");
  }

  @Test
  void label_isOnEachCommit() {
    Response response =
        api.send("POST", "/v1/bulk?label=nightly&expected=1", put("labelled"), NDJSON);
    long revision = lastLine(response).get("revision").asLong();
    assertThat(api.get("/v1/revisions/" + revision).json().get("label").asString())
        .isEqualTo("nightly");
  }

  private static JsonNode lastLine(Response response) {
    String body = response.body();
    assertThat(body).endsWith("}\n");
    return JSON.readTree(body.substring(body.lastIndexOf('\n', body.length() - 2) + 1));
  }

  // Bad lines.

  @Test
  void badLine_endsTheLoad() {
    long before = api.put("/v1/kv/before", "v").revision();
    Response response =
        load(put("end/1") + "\n" + put("end/2") + put("end/3") + "{\"put\":\n" + put("end/4"));
    assertThat(withoutRates(response))
        .isEqualTo(
            chunk(1, 2, before + 1)
                + "{\"done\":false,\"operations\":2,\"chunks\":1,\"revision\":"
                + (before + 1)
                + ",\"problem\":"
                + Problem.malformed(
                        "body",
                        "This is not valid JSON, or has a field twice, column 8.",
                        "/v1/bulk")
                    .with("\"field\":\"body\",\"line\":5")
                    .toJson()
                + "}\n");
    assertThat(response.status()).isEqualTo(200);
    assertThat(api.get("/v1/kv/end/2").status()).isEqualTo(200);
    assertThat(api.get("/v1/kv/end/3").status()).as("dropped").isEqualTo(404);
    assertThat(api.get("/v1/kv/end/4").status()).as("never read").isEqualTo(404);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{} | body | Give exactly one of put and delete.",
        "{'delete':{'key':'a'}}{'delete':{'key':'b'}} | body | There is more than one JSON value on"
            + " this line. Write one per line. With curl, use --data-binary, since -d removes the"
            + " line ends of a file.",
        "null | body | This must be an object.",
        "[] | body | This must be an object.",
        "{'put':{'key':'a','value':''},'delete':{'key':'a'}} | body | Give exactly one of put and"
            + " delete.",
        "{'get':{'key':'a'}} | get | This field is unknown.",
        "{'put':{'key':'a'}} | put.value | This field is missing.",
        "{'put':{'value':'a'}} | put.key | This field is missing.",
        "{'put':{'key':'','value':'a'}} | put.key | A key must have at least one byte.",
        "{'put':{'key':'a','value':7}} | put.value | This must be a string, or an object with the"
            + " one field base64.",
        "{'put':{'key':'a','value':'','contentType':'\t'}} | put.contentType | This must be at most"
            + " 255 printable ASCII characters.",
        "{'delete':{}} | delete.key | This field is missing.",
        "{'delete':{'key':'a','value':''}} | delete.value | This field is unknown.",
      })
  void badLine_isNamed(String line, String field, String detail) {
    JsonNode last = lastLine(load("\n" + line.replace('\'', '"').replace("\t", "\\t")));
    assertThat(last.get("done").asBoolean()).isFalse();
    assertThat(last.get("operations").asLong()).isZero();
    assertThat(last.has("revision")).isFalse();
    assertThat(last.get("problem"))
        .isEqualTo(
            JSON.readTree(
                Problem.malformed(field, detail, "/v1/bulk")
                    .with("\"field\":\"" + field + "\",\"line\":2")
                    .toJson()));
  }

  @Test
  void tooLarge_isNamed() {
    assertTooLarge(
        "{\"delete\":{\"key\":\"12345678901234567\"}}",
        "KEY_TOO_LARGE",
        "Key is too large",
        "The key is 17 bytes; the limit is 16.",
        16,
        17);
    assertTooLarge(
        "{\"put\":{\"key\":\"k\",\"value\":\"" + "x".repeat(101) + "\"}}",
        "VALUE_TOO_LARGE",
        "Value is too large",
        "The value is 101 bytes; the limit is 100.",
        100,
        101);
    assertTooLarge(
        " ".repeat(401) + "\n",
        "REQUEST_TOO_LARGE",
        "Request is too large",
        "The line is 401 bytes; the limit is 400.",
        400,
        401);
    assertThat(load(" ".repeat(400) + "\r\n" + put("k")).body()).contains("\"done\":true");
  }

  private void assertTooLarge(
      String line, String code, String title, String detail, long limit, long actual) {
    assertThat(lastLine(load(line)).get("problem"))
        .isEqualTo(
            JSON.readTree(
                Problem.of(413, code, title, detail, "/v1/bulk")
                    .with("\"limit\":" + limit + ",\"actual\":" + actual + ",\"line\":1")
                    .toJson()));
  }

  // Binary bodies.

  private static byte[] entry(char kind, int key, int value, int type, long time, String rest) {
    byte[] bytes = rest.getBytes(ISO_8859_1);
    byte[] entry = new byte[21 + bytes.length];
    ByteBuffer.wrap(entry)
        .put((byte) kind)
        .putInt(key)
        .putInt(value)
        .putInt(type)
        .putLong(time)
        .put(bytes);
    return entry;
  }

  private Response loadBinary(byte[]... entries) {
    var body = new ByteArrayOutputStream();
    Stream.of(entries).forEach(body::writeBytes);
    return api.sendChunked(
        "POST", "/v1/bulk", body.toByteArray(), "Content-Type", "application/vnd.varve.bulk");
  }

  @Test
  void binary_saysAllThatALineCan() {
    api.put("/v1/kv/bin/gone", "v");
    Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    Instant end = before.plusSeconds(7_200);
    Response response =
        loadBinary(
            entry('P', 5, 2, 8, 0, "bin/a\u00ff\ntext/csv\n"),
            entry('P', 5, 0, 0, 0, "bin/b\n"),
            entry('E', 5, 1, -1, end.toEpochMilli(), "bin/cv\n"),
            entry('T', 5, 1, -1, 3_600_000, "bin/dv\n"),
            entry('D', 8, 0, -1, 0, "bin/gone\n"));
    assertThat(response.body()).contains("\"done\":true,\"operations\":5,\"chunks\":3,");
    JsonNode entries = api.get("/v1/entries?prefix=bin/").json().get("entries");
    assertThat(entries).hasSize(4);
    assertThat(api.get("/v1/kv/bin/a").bytes()).containsExactly((byte) 0xFF, (byte) '\n');
    assertThat(entries.get(0).get("contentType").asString()).isEqualTo("text/csv");
    assertThat(entries.get(0).has("expiresAt")).isFalse();
    assertThat(entries.get(1).get("contentType").asString()).isEmpty();
    assertThat(entries.get(2).has("contentType")).isFalse();
    assertThat(Instant.parse(entries.get(2).get("expiresAt").asString())).isEqualTo(end);
    assertThat(Instant.parse(entries.get(3).get("expiresAt").asString()))
        .isBetween(before.plusSeconds(3_600), Instant.now().plusSeconds(3_600));
  }

  @ParameterizedTest
  @CsvSource({
    "{, 1, 1, -1, 0, kv|, MALFORMED_REQUEST, must begin with P",
    "P, 0, 1, -1, 0, v|, MALFORMED_REQUEST, at least one byte",
    "P, 17, 1, -1, 0, '', KEY_TOO_LARGE, 17 bytes",
    "P, -1, 1, -1, 0, '', KEY_TOO_LARGE, 4294967295 bytes",
    "P, 1, 2147483647, -1, 0, '', VALUE_TOO_LARGE, 2147483647 bytes",
    "P, 1, -2147483648, -1, 0, '', VALUE_TOO_LARGE, 2147483648 bytes",
    "P, 1, 1, 256, 0, '', MALFORMED_REQUEST, 0 to 255",
    "P, 1, 1, -2, 0, kv|, MALFORMED_REQUEST, 0 to 255",
    "P, 1, 1, 1, 0, kv||, MALFORMED_REQUEST, printable ASCII",
    "P, 1, 1, -1, 0, kvv|, MALFORMED_REQUEST, line feed",
    "P, 1, 3, -1, 0, kv|, MALFORMED_REQUEST, ends within this entry",
    "P, 1, 1, -1, 5, kv|, MALFORMED_REQUEST, must be 0",
    "D, 1, 1, -1, 0, kv|, MALFORMED_REQUEST, neither a value",
    "D, 1, 0, 0, 0, k|, MALFORMED_REQUEST, neither a value",
    "T, 1, 1, -1, 0, kv|, MALFORMED_REQUEST, 100 years",
    "T, 1, 1, -1, 9223372036854775807, kv|, MALFORMED_REQUEST, 100 years",
    "T, 1, 1, -1, -9223372036854775807, kv|, MALFORMED_REQUEST, 100 years",
    "E, 1, 1, -1, -9223372036854775808, kv|, MALFORMED_REQUEST, after 1970",
    "E, 1, 1, -1, 9223372036854775807, kv|, MALFORMED_REQUEST, after 1970",
  })
  void badEntry_isNamedByNumberAndOffset(
      char kind, int key, int value, int type, long time, String rest, String code, String detail) {
    JsonNode last =
        lastLine(
            loadBinary(
                entry('P', 1, 1, -1, 0, "av\n"),
                entry('P', 1, 1, -1, 0, "bv\n"),
                entry(kind, key, value, type, time, rest.replace('|', '\n'))));
    assertThat(last.get("operations").asLong()).isEqualTo(2);
    JsonNode problem = last.get("problem");
    assertThat(problem.get("code").asString()).isEqualTo(code);
    assertThat(problem.get("detail").asString()).contains(detail);
    assertThat(problem.get("line").asLong()).isEqualTo(3);
    assertThat(problem.get("offset").asLong()).isEqualTo(48);
  }

  @Test
  void binary_cutAnywhereInAnEntry_isNotDone() {
    byte[] whole = entry('P', 3, 1, -1, 0, "cutv\n");
    for (int length = 1; length < whole.length; length++) {
      assertThat(loadBinary(Arrays.copyOf(whole, length)).body())
          .contains("\"done\":false,\"operations\":0,", "\"line\":1,\"offset\":0");
    }
    assertThat(api.get("/v1/kv/cut").status()).isEqualTo(404);
  }

  // Refused before the first line.

  @Test
  void idempotencyKey_isRefused() {
    assertProblem(
        api.send(
            "POST",
            "/v1/bulk",
            put("never"),
            "Content-Type",
            "application/x-ndjson",
            "Idempotency-Key",
            "k"),
        Problem.malformed(
            "Idempotency-Key",
            "This call does not support the header, so a retry would run again. Send it without the"
                + " header; docs/API.md describes the effect of a repetition.",
            "/v1/bulk"));
    assertThat(api.get("/v1/kv/never").status()).isEqualTo(404);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "lable=x | lable | This parameter is unknown.",
        "expected=-1 | expected | This must be a decimal number of at most 18 digits.",
        "expected= | expected | This must be a decimal number of at most 18 digits."
      })
  void badParameter_isRefused(String query, String field, String detail) {
    assertProblem(
        api.send("POST", "/v1/bulk?" + query, put("never"), NDJSON),
        Problem.malformed(field, detail, "/v1/bulk"));
  }

  @Test
  void longLabel_isRefused() {
    assertProblem(
        api.send("POST", "/v1/bulk?label=" + "x".repeat(129), put("never"), NDJSON),
        Problem.malformed("label", "This must not be longer than 128 characters.", "/v1/bulk"));
  }

  @Test
  void otherMediaTypes_areRefused() {
    assertProblem(
        api.post("/v1/bulk", "{}"),
        Problem.of(
            415,
            "UNSUPPORTED_MEDIA_TYPE",
            "Unsupported media type",
            "The body must be application/octet-stream or application/vnd.varve.bulk or"
                + " application/x-ndjson; set Content-Type to it.",
            "/v1/bulk"));
    assertProblem(
        api.send(
            "POST",
            "/v1/bulk",
            put("never"),
            "Content-Type",
            "application/x-ndjson",
            "Accept",
            "application/json"),
        Problem.of(
            406,
            "NOT_ACCEPTABLE",
            "No acceptable representation",
            "The response is application/problem+json or application/x-ndjson, which Accept does"
                + " not allow.",
            "/v1/bulk"));
  }

  // Connections.

  private Socket open(String headers) throws IOException {
    return open("", headers);
  }

  private Socket open(String query, String headers) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(20_000);
    send(
        socket,
        "POST /v1/bulk"
            + query
            + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-ndjson\r\n"
            + headers
            + "\r\n\r\n");
    return socket;
  }

  private static void send(Socket socket, String text) throws IOException {
    OutputStream out = socket.getOutputStream();
    out.write(text.getBytes(UTF_8));
    out.flush();
  }

  private static void sendChunk(Socket socket, String data) throws IOException {
    send(socket, Integer.toHexString(data.getBytes(UTF_8).length) + "\r\n" + data + "\r\n");
  }

  private static BufferedReader reader(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
  }

  private static void skipTo(BufferedReader in, String part) throws IOException {
    String line = in.readLine();
    while (line != null && !line.contains(part)) {
      line = in.readLine();
    }
    assertThat(line).as("a line with " + part).isNotNull();
  }

  /** A client hears of a chunk although it has not sent the next line. */
  @Test
  void chunk_isReportedAtOnce() throws IOException {
    try (Socket socket = open("Transfer-Encoding: chunked")) {
      BufferedReader in = reader(socket);
      sendChunk(socket, put("live/1"));
      skipTo(in, "HTTP/1.1 200");
      sendChunk(socket, put("live/2"));
      skipTo(in, "{\"chunk\":1,");
      sendChunk(socket, put("live/3") + put("live/4"));
      skipTo(in, "{\"chunk\":2,");
      send(socket, "0\r\n\r\n");
      skipTo(in, "\"done\":true");
    }
  }

  @Test
  void expectContinue_gets100() throws IOException {
    try (Socket socket = open("Expect: 100-continue\r\nTransfer-Encoding: chunked")) {
      BufferedReader in = reader(socket);
      skipTo(in, "HTTP/1.1 100");
      sendChunk(socket, put("leave"));
      send(socket, "0\r\n\r\n");
      skipTo(in, "HTTP/1.1 200");
      skipTo(in, "\"done\":true");
    }
  }

  /** A body that ends without its last chunk, or short of its length, is not a whole one. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"Transfer-Encoding: chunked | true", "Content-Length: 100000 | false"})
  void truncatedBody_commitsNothingOfItsTail(String header, boolean chunked) throws IOException {
    String prefix = chunked ? "cut/" : "short/";
    String body = put(prefix + 1) + put(prefix + 2) + put(prefix + 3);
    try (Socket socket = open(header)) {
      if (chunked) {
        sendChunk(socket, body);
      } else {
        send(socket, body);
      }
      skipTo(reader(socket), "{\"chunk\":1,");
      socket.shutdownOutput();
      await().until(this::isIdle);
      assertThat(socket.getInputStream().readAllBytes()).isNotNull();
    }
    assertThat(api.get("/v1/kv/" + prefix + 2).status()).isEqualTo(200);
    assertThat(api.get("/v1/kv/" + prefix + 3).status()).isEqualTo(404);
  }

  @Test
  void bufferedBody_commitsOnlyIfItIsWhole() throws IOException {
    String body = put("whole/1") + put("whole/2") + put("whole/3");
    try (Socket socket = open("?buffered=true", "Content-Length: " + (body.length() + 1))) {
      send(socket, body);
      socket.shutdownOutput();
      assertThat(socket.getInputStream().readAllBytes()).asString(UTF_8).doesNotContain("chunks");
    }
    assertThat(api.get("/v1/kv/whole/1").status()).isEqualTo(404);
    assertThat(api.send("POST", "/v1/bulk?buffered=true", body, NDJSON).body())
        .contains("\"done\":true,\"operations\":3,");
  }

  @ParameterizedTest
  @CsvSource({"Transfer-Encoding: chunked, 400", "Content-Length: 1000000000, 429"})
  void bufferedBody_thatCannotBeHeld_isRefusedAtOnce(String header, int status) throws IOException {
    try (Socket socket = open("?buffered=true", "Expect: 100-continue\r\n" + header)) {
      assertThat(reader(socket).readLine()).startsWith("HTTP/1.1 " + status);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void vanishedClient_endsTheLoad(boolean reset) throws IOException {
    String prefix = "vanish-" + reset + "/";
    Socket socket = open("Transfer-Encoding: chunked");
    sendChunk(socket, put(prefix + 1) + put(prefix + 2) + put(prefix + 3));
    skipTo(reader(socket), "{\"chunk\":1,");
    if (reset) {
      socket.setSoLinger(true, 0);
    }
    socket.close();

    await().until(this::isIdle);
    JsonNode status = api.get("/v1/status").json();
    assertThat(status.get("openSnapshots").asInt()).isZero();
    assertThat(status.get("activeTransactions").asInt()).isZero();
    assertThat(api.get("/v1/kv/" + prefix + 3).status()).isEqualTo(404);
    assertThat(load(put(prefix + 3)).body()).contains("\"done\":true");
  }

  /** Whether this request is the only one. */
  private boolean isIdle() {
    Response response = api.get("/actuator/metrics/http.server.requests.active");
    return response.json().get("measurements").get(0).get("value").asInt() == 1;
  }
}
