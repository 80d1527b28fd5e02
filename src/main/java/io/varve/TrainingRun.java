package io.varve;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.util.FileSystemUtils;

/**
 * The run from which the JVM makes its AOT cache: the loaded classes (JEP 483), and the profiles of
 * the methods that became hot (JEP 515). It starts servers on loopback with temporary stores, and
 * sends them the usual requests. {@code packaging/varve} and {@code docker/bin/train-cache} run it.
 */
final class TrainingRun {
  /** Long enough for the JIT compiler to reach the request path on two processors. */
  private static final Duration SINGLE_STORE_LOAD = Duration.ofSeconds(20);

  private static final Duration CLUSTER_LOAD = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The JDK keeps five idle connections to a server. */
  private static final int CLIENTS = 5;

  private static final int KEYS = 10_000;
  private static final int ROUNDS_PER_SCAN = 50;
  private static final String VALUE = "v".repeat(100);
  private static final String TRANSACTION =
      """
      {"compare": [{"key": "KEY", "exists": true}],
       "success": [{"get": {"key": "KEY"}}, {"put": {"key": "KEY", "value": "next"}}]}
      """;

  private final String token;
  private final int port;
  private final AtomicLong rounds = new AtomicLong();

  private TrainingRun(ConfigurableApplicationContext server, String token) {
    this.port = server.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    this.token = token;
  }

  /** Takes no arguments. Exits with a status other than 0 if a request fails. */
  static void main() throws Exception {
    Path directory = Files.createTempDirectory("varve-training-");
    try {
      // As the Helm chart configures a node, so that its classes are in the cache too.
      String token = UUID.randomUUID().toString();
      run(directory.resolve("node"), CLUSTER_LOAD, token, nodeSettings(token));
      run(directory.resolve("single"), SINGLE_STORE_LOAD, "", List.of());
    } finally {
      FileSystemUtils.deleteRecursively(directory);
    }
    System.exit(0);
  }

  private static List<String> nodeSettings(String token)
      throws IOException, NoSuchAlgorithmException {
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8));
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return List.of(
          "--varve.cluster.enabled=true",
          "--varve.cluster.node-id=training",
          "--varve.cluster.members=training=127.0.0.1:" + free.getLocalPort(),
          "--varve.security.mode=token",
          "--varve.security.tokens.training.sha256=" + HexFormat.of().formatHex(hash),
          "--varve.security.tokens.training.roles=writer,admin");
    }
  }

  private static void run(Path store, Duration load, String token, List<String> settings)
      throws IOException, InterruptedException, ExecutionException {
    List<String> arguments = new ArrayList<>(settings);
    arguments.addAll(
        List.of("--server.address=127.0.0.1", "--server.port=0", "--varve.data-dir=" + store));
    try (var server = VarveApplication.start(arguments.toArray(String[]::new))) {
      TrainingRun run = new TrainingRun(server, token);
      run.awaitReady();
      run.load(1, load.dividedBy(10)); // a lone commit takes another path than a group
      run.sendRareRequests();
      run.load(CLIENTS, load);
    }
  }

  private void awaitReady() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (exchange("GET", "/readyz", "", Map.of()) != HttpURLConnection.HTTP_OK) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException("The server of the training run was not ready in " + TIMEOUT + ".");
      }
      Thread.sleep(Duration.ofMillis(50));
    }
  }

  private void load(int clients, Duration duration)
      throws InterruptedException, ExecutionException {
    long deadline = System.nanoTime() + duration.toNanos();
    Callable<Long> client =
        () -> {
          long round;
          do {
            round = rounds.getAndIncrement();
            sendUsualRequests(round);
          } while (System.nanoTime() - deadline < 0);
          return round;
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(clients)) {
      for (Future<Long> done : threads.invokeAll(Collections.nCopies(clients, client))) {
        var _ = done.get();
      }
    }
  }

  private void sendUsualRequests(long round) throws IOException {
    String key = "training/" + round % KEYS;
    send("PUT", "/v1/kv/" + key, VALUE, Map.of());
    send("GET", "/v1/kv/" + key, "", Map.of());
    send("PUT", "/v1/kv/" + key, VALUE, Map.of());
    send("GET", "/v1/kv/training/0", "", Map.of());
    send("POST", "/v1/txn", TRANSACTION.replace("KEY", key), Map.of());
    if (round % ROUNDS_PER_SCAN == 0) {
      send("GET", "/v1/entries?prefix=training/&limit=10", "", Map.of());
      send("PUT", "/v1/kv/once/" + round, VALUE, Map.of("Idempotency-Key", "round-" + round));
      send("DELETE", "/v1/kv/once/" + round, "", Map.of());
    }
  }

  private void sendRareRequests() throws IOException {
    send("POST", "/v1/admin/flush", "", Map.of());
    for (String path :
        List.of("/v1/history?key=training/0", "/v1/status", "/livez", "/actuator/prometheus")) {
      send("GET", path, "", Map.of());
    }
  }

  private void send(String method, String path, String body, Map<String, String> headers)
      throws IOException {
    int status = exchange(method, path, body, headers);
    if (status >= HttpURLConnection.HTTP_MULT_CHOICE) {
      throw new IOException("%s %s of the training run got %s.".formatted(method, path, status));
    }
  }

  /** Returns the status. This client takes less processor time than the newer one of the JDK. */
  private int exchange(String method, String path, String body, Map<String, String> headers)
      throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod(method);
    connection.setReadTimeout((int) TIMEOUT.toMillis());
    connection.setRequestProperty(HttpHeaders.ACCEPT, MediaType.ALL_VALUE);
    headers.forEach(connection::setRequestProperty);
    if (!token.isEmpty()) {
      connection.setRequestProperty(HttpHeaders.AUTHORIZATION, "Bearer " + token);
    }
    if (!body.isEmpty()) {
      connection.setRequestProperty(
          HttpHeaders.CONTENT_TYPE,
          method.equals("POST")
              ? MediaType.APPLICATION_JSON_VALUE
              : MediaType.APPLICATION_OCTET_STREAM_VALUE);
      connection.setDoOutput(true);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body.getBytes(UTF_8));
      }
    }
    int status = connection.getResponseCode();
    if (status < HttpURLConnection.HTTP_MULT_CHOICE) {
      try (InputStream in = connection.getInputStream()) {
        var _ = in.transferTo(OutputStream.nullOutputStream());
      }
    }
    return status;
  }
}
