package io.varve.bench.servers;

import io.varve.bench.http.LoadResult;
import io.varve.bench.http.LoadRun;
import io.varve.bench.http.LoadWorkload;
import io.varve.bench.measure.ProcessTree;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A running server or cluster with new data. It stops when it is closed, or when this process ends.
 */
final class Server implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(25);
  private static final int LOG_LINES = 20;

  /** The heartbeats of an idle cluster take less than this, and a busy JIT compiler takes more. */
  private static final double QUIET_CORES = 0.3;

  private static final int MAX_QUIET_WAIT_SECONDS = 60;

  private final ServerSpec spec;
  private final Path log;
  private final @Nullable Cluster cluster;
  private final int keys;
  private final int valueBytes;
  private final long startedNanos;
  private final Process process;
  private final ProcessTree tree;

  /** The port that gets the load. In a cluster, {@link #awaitReady} sets it to the leader's. */
  private int port;

  Server(ServerSpec spec, int nodes, Path directory, int keys, int valueBytes) throws IOException {
    List<Integer> ports = FreePorts.find(2);
    this.spec = spec;
    this.log = Files.createDirectory(directory).resolve("server.log");
    this.port = ports.getFirst();
    this.cluster = nodes == 1 ? null : new Cluster(spec, nodes);
    this.keys = keys;
    this.valueBytes = valueBytes;
    String script = cluster == null ? spec.kind().script(spec.command()) : cluster.script();
    ProcessBuilder builder = new ProcessBuilder("bash", "-ec", script);
    builder.environment().put("DATA", directory.resolve("data").toAbsolutePath().toString());
    builder.environment().put("PORT", Integer.toString(port));
    builder.environment().put("SECOND_PORT", ports.getLast().toString());
    this.startedNanos = System.nanoTime();
    this.process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    this.tree = new ProcessTree(process.pid());
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  ServerSpec spec() {
    return spec;
  }

  int port() {
    return port;
  }

  ProcessTree tree() {
    return tree;
  }

  /** Waits until the server is ready, and returns the time since it was started. */
  Duration awaitReady() throws IOException, InterruptedException {
    while (true) {
      boolean isReady = isReady();
      Duration elapsed = Duration.ofNanos(System.nanoTime() - startedNanos);
      if (isReady) {
        return elapsed;
      }
      if (!process.isAlive() || elapsed.compareTo(START_TIMEOUT) > 0) {
        throw failure("did not start");
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }

  private boolean isReady() throws InterruptedException {
    try {
      if (cluster != null) {
        port = cluster.leaderPort();
      }
      if (cluster != null || !spec.kind().isJava()) {
        load().preload(1, 1);
        return true;
      }
      URI probe = URI.create("http://127.0.0.1:" + port + "/readyz");
      var connection = (HttpURLConnection) probe.toURL().openConnection(Proxy.NO_PROXY);
      connection.setReadTimeout((int) START_TIMEOUT.toMillis());
      try {
        return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
      } finally {
        connection.disconnect();
      }
    } catch (IOException _) {
      return false;
    }
  }

  private LoadRun load() {
    return LoadRun.onLoopback(spec.kind().api(), port, process.pid(), keys, valueBytes);
  }

  void preload(int connections) throws IOException, InterruptedException {
    load().preload(keys, connections);
  }

  /** Loads the server. Throws unless every response is good, and a cluster has kept its leader. */
  LoadResult run(
      LoadWorkload workload, int connections, int round, double warmupSeconds, double seconds)
      throws IOException, InterruptedException {
    LoadResult result = load().run(workload, connections, round, warmupSeconds, seconds);
    if (!result.failures().isEmpty()) {
      throw failure("failed at %s: %s".formatted(workload, result.failures()));
    }
    // The former leader would forward the requests, and the new leader's code is not warm.
    if (cluster != null && cluster.leaderPort() != port) {
      throw failure("has changed its leader");
    }
    return result;
  }

  private IOException failure(String what) throws IOException {
    List<String> lines = Files.readAllLines(log);
    List<String> last = lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size());
    return new IOException(
        "%s %s. Its log ends with:%n%s".formatted(spec.name(), what, String.join("\n", last)));
  }

  /**
   * Stops all its processes, so that their background work does not slow another server. A cluster
   * keeps running, because it would lose its leader.
   */
  void suspend() throws IOException, InterruptedException {
    if (cluster == null) {
      signal("-STOP");
    }
  }

  /** Waits until a cluster has finished the compilations that its warm-up queued. */
  void awaitQuiet() throws InterruptedException {
    for (int second = 0; cluster != null && second < MAX_QUIET_WAIT_SECONDS; second++) {
      double before = tree.cpuSeconds();
      Thread.sleep(Duration.ofSeconds(1));
      if (tree.cpuSeconds() - before < QUIET_CORES) {
        return;
      }
    }
  }

  void resume() throws IOException, InterruptedException {
    signal("-CONT");
  }

  private void signal(String signal) throws IOException, InterruptedException {
    if (!process.isAlive()) {
      throw failure("has ended");
    }
    List<String> command = new ArrayList<>(List.of("bash", "-c", "kill \"$@\"", "bash", signal));
    tree.processes().forEach(member -> command.add(Long.toString(member.pid())));
    // It succeeds if one process got the signal: a child may have ended meanwhile.
    if (new ProcessBuilder(command).start().waitFor() != 0) {
      throw failure("did not get the signal " + signal);
    }
  }

  /** Lets the server stop in order, so that it removes its temporary files and shared memory. */
  @Override
  public void close() {
    if (!process.isAlive()) {
      return;
    }
    try {
      resume();
      process.destroy();
      process.waitFor(STOP_TIMEOUT);
    } catch (IOException e) {
      System.err.println(e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    if (process.isAlive()) {
      tree.processes().forEach(ProcessHandle::destroyForcibly);
    }
  }
}
