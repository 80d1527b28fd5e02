package io.varve.cli.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.varve.cli.output.CommandException;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests for {@link EtcdGateway}. */
@Timeout(60)
final class EtcdGatewayTest {
  private static final String FIRST =
      """
      {"header":{"revision":"7"},"more":true,"kvs":[{"key":"YQ==","value":"MQ=="},
      {"key":"Yg==","value":"Mg==","lease":"5"}]}
      """;

  private static final String LAST = "{\"kvs\":[{\"key\":\"Yw==\"}]}";

  private final List<String> asked = new CopyOnWriteArrayList<>();
  private final SkippedEntries skipped = new SkippedEntries(100, 100, false);

  private void respond(HttpExchange exchange) throws IOException {
    String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
    asked.add(body);
    String response =
        body.contains("\"ID\"") ? "{\"TTL\":\"60\"}" : asked.size() == 1 ? FIRST : LAST;
    exchange.sendResponseHeaders(200, 0);
    exchange.getResponseBody().write(response.getBytes(UTF_8));
    exchange.close();
  }

  /** The system accepts the connection, and nothing reads from it. */
  @Test
  void read_silentServer_fails() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      URI address = URI.create("http://127.0.0.1:" + silent.getLocalPort());
      try (var etcd = new EtcdGateway(address, Map.of(), skipped, Duration.ofMillis(100))) {
        assertThatThrownBy(() -> etcd.read().toList())
            .isInstanceOf(CommandException.class)
            .hasMessage("POST /v3/kv/range got no response from " + address + " within PT0.1S.");
      }
    }
  }

  @Test
  void read_severalPages_usesOneRevision() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
    URI address = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    try (var etcd = new EtcdGateway(address, Map.of(), skipped)) {
      assertThat(etcd.read())
          .containsExactly(
              new VarveOperation.Put(VarveKey.of("a"), VarveValue.of(new byte[] {'1'})),
              new VarveOperation.Put(
                  VarveKey.of("b"),
                  VarveValue.of(new byte[] {'2'}).expiringAfter(Duration.ofSeconds(60))),
              new VarveOperation.Put(VarveKey.of("c"), VarveValue.of(new byte[0])));
    } finally {
      server.stop(0);
    }
    assertThat(asked).hasSize(3);
    assertThat(asked.getFirst()).contains("\"key\":\"AA==\"", "\"revision\":0");
    assertThat(asked.getLast()).contains("\"key\":\"YgA=\"", "\"revision\":7");
  }

  @Test
  void read_pageTooLargeForTheGateway_shrinksToOneKey() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          boolean fits =
              new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("\"limit\":1,");
          exchange.sendResponseHeaders(fits ? 200 : 429, 0);
          exchange.getResponseBody().write((fits ? FIRST : "{}").getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    try (var etcd =
        new EtcdGateway(
            URI.create("http://127.0.0.1:" + server.getAddress().getPort()), Map.of(), skipped)) {
      assertThat(etcd.read().findFirst()).map(put -> put.key().text()).contains("a");
    } finally {
      server.stop(0);
    }
  }
}
