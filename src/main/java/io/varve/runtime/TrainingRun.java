package io.varve.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.util.FileSystemUtils;

/**
 * Starts a server, sends it the usual requests, and stops it. From that run, the server's JVM makes
 * its AOT cache: the loaded classes (JEP 483) and the profiles of hot methods (JEP 515). {@code
 * packaging/varve} and {@code packaging/image/bin/train-cache} run this class.
 *
 * <p>The server is another process, so that its profiles contain no client code. It listens on
 * loopback, and has a temporary store and working directory. The caller clears the environment.
 */
final class TrainingRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Pattern STARTED =
      Pattern.compile("Tomcat started on port (\\d+).*Started VarveApplication", Pattern.DOTALL);
  private static final int CLIENTS = 16;
  private static final int KEYS = 10_000;
  private static final int ROUNDS_PER_TRANSACTION = 10;
  private static final int ROUNDS_PER_SCAN = 100;
  private static final String VALUE = "v".repeat(100);
  private static final String TRANSACTION =
      """
      {"compare": [{"key": "KEY", "exists": true}],
       "success": [{"get": {"key": "KEY"}}, {"put": {"key": "KEY", "value": "next"}}]}
      """;

  private final int port;
  private final AtomicInteger nextRound = new AtomicInteger();

  private TrainingRun(int port) {
    this.port = port;
  }

  /**
   * Prints the log of the server. Exits with a status other than 0 if a request or the server
   * fails.
   *
   * @param arguments the number of rounds of requests, then the command that starts a server. A
   *     busy machine needs longer for the rounds, but sends the same requests.
   */
  @SuppressWarnings("SystemOut") // the output of this program is the log of the server
  static void main(String[] arguments) throws Exception {
    System.setProperty("http.maxConnections", Integer.toString(CLIENTS));
    int rounds = Integer.parseInt(arguments[0]);
    List<String> command = new ArrayList<>(List.of(arguments).subList(1, arguments.length));
    command.addAll(
        List.of("--server.address=127.0.0.1", "--server.port=0", "--varve.data-dir=data"));
    Path directory = Files.createTempDirectory("varve-training-");
    Path log = directory.resolve("log");
    Process server =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(server::destroyForcibly));
    try {
      new TrainingRun(awaitPort(server, log)).sendRounds(rounds);
      server.destroy();
      if (!server.waitFor(TIMEOUT) || server.exitValue() != 0) {
        throw new IOException("The server of the training run did not stop cleanly.");
      }
    } finally {
      server.destroyForcibly().waitFor();
      Files.copy(log, System.out);
      FileSystemUtils.deleteRecursively(directory);
    }
  }

  /** Reads the port from the log. A port chosen in advance could be taken by another server. */
  private static int awaitPort(Process server, Path log) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!server.waitFor(POLL_INTERVAL) && System.nanoTime() - deadline < 0) {
      Matcher started = STARTED.matcher(new String(Files.readAllBytes(log), UTF_8));
      if (started.find()) {
        return Integer.parseInt(started.group(1));
      }
    }
    throw new IOException("The server of the training run did not start.");
  }

  private void sendRounds(int rounds) throws IOException, InterruptedException, ExecutionException {
    sendUntil(rounds / 2);
    send("POST", "/v1/admin/flush", "");
    sendUntil(rounds);
    for (String path :
        List.of("/v1/history?key=training/0", "/v1/status", "/readyz", "/actuator/prometheus")) {
      send("GET", path, "");
    }
  }

  private void sendUntil(int lastRound) throws InterruptedException, ExecutionException {
    Callable<Integer> client =
        () -> {
          int round;
          while ((round = nextRound.getAndIncrement()) <= lastRound) {
            sendRound(round);
          }
          return round;
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
      for (Future<Integer> done : threads.invokeAll(Collections.nCopies(CLIENTS, client))) {
        var _ = done.get();
      }
    }
  }

  private void sendRound(int round) throws IOException {
    String key = "training/" + round % KEYS;
    send("PUT", "/v1/kv/" + key, VALUE);
    send("GET", "/v1/kv/" + key, "");
    send("PUT", "/v1/kv/" + key, VALUE);
    if (round % ROUNDS_PER_TRANSACTION == 0) {
      send("POST", "/v1/txn", TRANSACTION.replace("KEY", key));
    }
    if (round % ROUNDS_PER_SCAN == 0) {
      send("GET", "/v1/entries?prefix=training/&limit=10", "");
      send("PUT", "/v1/kv/once/" + round, VALUE, Map.of("Idempotency-Key", "round-" + round));
      send("DELETE", "/v1/kv/once/" + round, "");
    }
  }

  private void send(String method, String path, String body) throws IOException {
    send(method, path, body, Map.of());
  }

  /** Sends a request with the JDK's older HTTP client, which uses less processor time. */
  private void send(String method, String path, String body, Map<String, String> headers)
      throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + port + path);
    var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    connection.setRequestMethod(method);
    connection.setReadTimeout((int) TIMEOUT.toMillis());
    connection.setRequestProperty("Accept", "*/*");
    headers.forEach(connection::setRequestProperty);
    if (!body.isEmpty()) {
      connection.setRequestProperty(
          "Content-Type", method.equals("POST") ? "application/json" : "application/octet-stream");
      connection.setDoOutput(true);
      try (OutputStream out = connection.getOutputStream()) {
        out.write(body.getBytes(UTF_8));
      }
    }
    // It throws for the status of an error.
    try (InputStream in = connection.getInputStream()) {
      var _ = in.transferTo(OutputStream.nullOutputStream());
    }
  }
}
