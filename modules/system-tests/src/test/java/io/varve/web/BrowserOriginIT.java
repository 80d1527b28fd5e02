package io.varve.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.varve.ServerProcess;
import io.varve.web.Api.Response;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestPropertySource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Opens pages of other sites in a real browser. A page can use the service if {@code
 * varve.security.allowed-origins} names its site; any other page cannot.
 */
@VarveServer
@TestPropertySource(properties = "varve.flush.interval=1h") // only a page may flush
@DirtiesContext // the named site ends with the class
final class BrowserOriginIT {
  private static final String KEY = "/v1/kv/page";
  private static final List<String> EXPOSED =
      List.of(
          "etag", "varve-store-id", "varve-revision", "varve-durable-revision", "varve-expires");

  private static final Site NAMED = Site.open();

  @LocalServerPort private int port;
  private Api api = new Api(0);

  @DynamicPropertySource
  static void nameOneSite(DynamicPropertyRegistry properties) {
    properties.add("varve.security.allowed-origins", NAMED::origin);
  }

  @AfterAll
  static void close() {
    NAMED.close();
  }

  @BeforeEach
  void connect() {
    api = new Api(port);
  }

  @Test
  void pageOfANamedSite_readsWritesAndWatches() throws Exception {
    api.put(KEY, "before", "Varve-Expires", "PT1H");
    Response expected = api.get(KEY);

    JsonNode seen = visit(NAMED);

    for (String step : List.of("read", "replace", "delete", "flush")) {
      assertThat(seen.get(step).path("status").asInt()).as("%s: %s", step, seen).isEqualTo(200);
    }
    assertThat(seen.get("read").get("body").asString()).isEqualTo("before");
    for (String name : EXPOSED) {
      assertThat(seen.get("read").get("headers").path(name).asString(""))
          .as("%s, as the page reads it", name)
          .isNotEmpty()
          .isEqualTo(expected.header(name));
    }
    assertThat(seen.get("watch").at("/changes/0/key").asString()).as("%s", seen).isEqualTo("page");
    assertThat(api.get(KEY).status()).isEqualTo(404);
  }

  @Test
  void pageOfAnotherSite_canDoNothing() throws Exception {
    api.put(KEY, "before");
    Response expected = api.get(KEY);
    JsonNode status = api.get("/v1/status").json();

    JsonNode seen;
    try (Site other = Site.open()) {
      seen = visit(other);
    }

    for (String step : List.of("read", "replace", "delete", "flush")) {
      assertThat(seen.get(step).asString()).as(step).startsWith("TypeError: Failed to fetch");
    }
    assertThat(seen.get("watch").asString()).isEqualTo("EventSource: readyState 2");
    assertThat(api.get(KEY).body()).isEqualTo("before");
    assertThat(api.get(KEY).header("ETag")).isEqualTo(expected.header("ETag"));
    JsonNode statusAfter = api.get("/v1/status").json();
    for (String unchanged : List.of("revision", "flush")) {
      assertThat(statusAfter.get(unchanged)).as(unchanged).isEqualTo(status.get(unchanged));
    }
  }

  /** Opens the page of a site in a browser. Returns what came of each step of its script. */
  private JsonNode visit(Site site) throws InterruptedException {
    try (Browser browser = Browser.start()) {
      browser.open(site.origin() + "/?service=http://127.0.0.1:" + port);
      String seen = site.seen.poll(ServerProcess.PATIENCE.toSeconds(), TimeUnit.SECONDS);
      assertThat(seen).as("the page has reported; %s", browser.complaints()).isNotNull();
      return JsonMapper.shared().readTree(seen);
    }
  }

  /** A web server for one page, which posts its results back. */
  private static final class Site implements AutoCloseable {
    private static final Path PAGE =
        Path.of("modules/system-tests/src/test/resources/browser/page.html");

    private final HttpServer server;
    private final BlockingQueue<String> seen = new LinkedBlockingQueue<>();

    private Site(HttpServer server) {
      this.server = server;
    }

    static Site open() {
      try {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        Site site = new Site(HttpServer.create(new InetSocketAddress(loopback, 0), 0));
        site.server.createContext("/", Site::sendPage);
        site.server.createContext("/seen", site::take);
        site.server.start();
        return site;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static void sendPage(HttpExchange exchange) throws IOException {
      try (exchange) {
        byte[] page = Files.readAllBytes(PAGE);
        exchange.getResponseHeaders().set("Content-Type", "text/html; charset=utf-8");
        exchange.sendResponseHeaders(200, page.length);
        exchange.getResponseBody().write(page);
      }
    }

    private void take(HttpExchange exchange) throws IOException {
      try (exchange) {
        seen.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
        exchange.sendResponseHeaders(204, -1);
      }
    }

    String origin() {
      return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void close() {
      server.stop(0);
    }
  }
}
