package io.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.Nginx;
import io.varve.ServerProcess;
import io.varve.VarveApplication;
import io.varve.cli.CommandLineRunner.Ended;
import io.varve.cli.output.ExitCode;
import io.varve.client.RetryPolicy;
import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.bulk.BulkResult;
import io.varve.client.internal.frames.Frame;
import io.varve.offline.CheckCommand;
import io.varve.offline.OfflineBackups;
import io.varve.security.TestCertificate;
import io.varve.testing.FreePorts;
import io.varve.web.frames.RequestLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Exports, bulk loads and frames through nginx. With its default settings, nginx speaks HTTP/1.0 to
 * the server, ends the response normally when the server dies, and limits a body to 1 MB.
 */
@Tag("system")
@Timeout(180)
final class NginxIT {
  /** With their values, more than the sockets on the way can buffer. */
  private static final int KEYS = 4_000;

  private static final String VALUE = "v".repeat(16_000);

  @TempDir private Path temp;

  @Test
  void export_serverKilledBehindTheProxy_fails() throws Exception {
    try (ServerProcess server = ServerProcess.start(temp, "server", List.of("-Xmx256m"));
        var client = VarveClient.connect(URI.create("http://127.0.0.1:" + server.port()))) {
      client.put("small", "v");
      client.bulkLoad(IntStream.range(0, KEYS).mapToObj(i -> VarveOperation.put("k" + i, VALUE)));
      int port = FreePorts.find(1).getFirst();
      String site =
          "server { listen 127.0.0.1:%s; location / { proxy_pass http://127.0.0.1:%s; } }"
              .formatted(port, server.port());
      try (var _ = Nginx.start(temp, port, site)) {
        var environment = Map.of("VARVE_URL", "http://127.0.0.1:" + port, "HOME", temp.toString());
        Ended whole = new CommandLineRunner(environment, false).run("export", "--prefix", "small");
        assertThat(whole.out()).as(whole.err()).endsWith("{\"done\":true,\"entries\":1}\n");

        var err = new ByteArrayOutputStream();
        var messages = new PrintStream(err, true, UTF_8);
        var shell =
            new ShellEnvironment(
                InputStream.nullInputStream(),
                killing(server),
                messages,
                false,
                false,
                false,
                environment);
        assertThat(Cli.run(shell, new CheckCommand(), new OfflineBackups(), "export"))
            .isEqualTo(ExitCode.UNAVAILABLE.code);
        assertThat(err.toString(UTF_8)).contains("is incomplete", "without its end mark");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "proxy_request_buffering off; proxy_http_version 1.1;"})
  void bulkLoad_beyondTheLimitOfTheProxy_writesEachKeyOnce(String settings) throws Exception {
    try (ServerProcess server = ServerProcess.start(temp, "server", List.of("-Xmx256m"))) {
      int port = FreePorts.find(1).getFirst();
      String site =
          "server { listen 127.0.0.1:%s; location / { proxy_pass http://127.0.0.1:%s; %s } }"
              .formatted(port, server.port(), settings);
      try (var _ = Nginx.start(temp, port, site);
          var client = VarveClient.connect(URI.create("http://127.0.0.1:" + port))) {
        BulkResult result =
            client.bulkLoad(
                IntStream.range(0, KEYS).mapToObj(i -> VarveOperation.put("k" + i, VALUE)));
        assertThat(result.operations()).isEqualTo(KEYS);
        assertThat(client.count(VarveScan.prefix("k"))).isEqualTo(KEYS);
        assertThat(result.revision()).as("no commit is unreported").isEqualTo(result.chunks());
        assertThat(temp.resolve("nginx.log")).content(UTF_8).containsOnlyOnce("too large body");
      }
    }
  }

  @Test
  void defaultSettings_leaveTheClientOnRequests() throws Exception {
    int port = FreePorts.find(1).getFirst();
    try (var server = start();
        RequestLog requests = RequestLog.of(server);
        var _ =
            Nginx.start(
                temp,
                port,
                "server { listen 127.0.0.1:%s; location / { proxy_pass http://%s; } }"
                    .formatted(port, address(server)));
        var client =
            VarveClient.builder(URI.create("http://127.0.0.1:" + port))
                .retry(RetryPolicy.NONE)
                .build()) {
      int calls = 0;
      // The client has dealt with a refusal when it tries again.
      for (; Collections.frequency(requests.paths(), Frame.PATH) < 2; calls += 2) {
        client.put("k", "v" + calls);
        assertThat(client.get("k").orElseThrow().text()).isEqualTo("v" + calls);
      }

      assertThat(requests.calls()).hasSize(calls);
    }
  }

  /** One server stands for all nodes of the cluster's configuration. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "docs/start/running.md",
        "docs/operate/cluster.md",
        "docs/examples/installation/nginx.conf"
      })
  void documentedSettings_passFrames(String file) throws Exception {
    TestCertificate certificate = TestCertificate.make(temp, "localhost");
    certificate.writeKey(temp.resolve("tls.key"));
    certificate.writeCertificate(temp.resolve("tls.crt"));
    String documented =
        Files.readString(Path.of(file))
            .replaceFirst("(?s).*?```nginx\n(.*?)```.*", "$1")
            .replaceFirst("(?s).*\nhttp \\{.*?(  server \\{.*)}\n", "$1");
    int port = FreePorts.find(1).getFirst();
    try (var server =
        documented.contains("proxy_pass https")
            ? start(
                "--server.ssl.certificate=" + temp.resolve("tls.crt"),
                "--server.ssl.certificate-private-key=" + temp.resolve("tls.key"))
            : start()) {
      String site =
          documented
              .replace("listen 443", "listen 127.0.0.1:" + port)
              .replaceAll("[\\d.]+:8080", address(server))
              .replaceAll("/etc/varve-tls/[\\w-]+", "tls")
              .replace("varve.example.com", "localhost");
      try (RequestLog requests = RequestLog.of(server);
          var _ = Nginx.start(temp, port, site);
          var client =
              VarveClient.builder(URI.create("https://127.0.0.1:" + port))
                  .sslContext(TestCertificate.client(certificate, null))
                  .retry(RetryPolicy.NONE)
                  .build()) {
        client.put("large", VALUE.repeat(50));
        requests.awaitFrames(client);

        client.put("k", VALUE);
        assertThat(client.update("sum", Long.class, 1L, sum -> sum + 1)).isPositive();
        assertThat(client.get("k").orElseThrow().text()).isEqualTo(VALUE);
        assertThat(client.get("large").orElseThrow().text()).isEqualTo(VALUE.repeat(50));

        assertThat(requests.calls()).isEmpty();
      }
    }
  }

  private ConfigurableApplicationContext start(String... settings) {
    return SpringApplication.run(
        VarveApplication.class,
        Stream.concat(
                Stream.of("--varve.data-dir=" + temp.resolve("data"), "--server.port=0"),
                Stream.of(settings))
            .toArray(String[]::new));
  }

  private static String address(ConfigurableApplicationContext server) {
    return "127.0.0.1:" + server.getEnvironment().getProperty("local.server.port");
  }

  /** An output that kills the server when the first entries arrive. */
  private static OutputStream killing(ServerProcess server) {
    return new OutputStream() {
      @Override
      public void write(int one) {
        throw new UnsupportedOperationException();
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
          server.kill();
        } catch (InterruptedException _) {
          throw new InterruptedIOException();
        }
      }
    };
  }
}
