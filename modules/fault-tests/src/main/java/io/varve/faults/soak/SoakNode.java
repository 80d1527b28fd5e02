package io.varve.faults.soak;

import io.varve.client.VarveClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A server that the launcher has started. It is killed if this process ends first. */
final class SoakNode implements AutoCloseable {
  /** Longer than any call takes on an overloaded machine. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  /** HTTP, etcd's API and the cluster. */
  static final int PORTS = 3;

  /** Whatever fills up to a bound must reach it in the warm-up, or it would look like a leak. */
  private static final List<String> SMALL_BOUNDS =
      List.of(
          "--varve.cache.max-bytes=128KB",
          "--varve.rocksdb.block-cache=1MB",
          "--varve.rocksdb.meta-write-buffer=1MB",
          "--varve.prune.keep-age=1m",
          "--varve.prune.keep-versions=1",
          "--varve.log.keep-age=2m",
          "--varve.log.segment-bytes=2MB",
          "--varve.idempotency.keep-requests=1m",
          "--varve.idempotency.keep-transactions=1m");

  /** Soft references would keep megabytes for minutes, and their release would hide a leak. */
  private static final String JAVA_OPTIONS =
      "-XX:NativeMemoryTracking=summary -XX:+StartAttachListener -XX:SoftRefLRUPolicyMSPerMB=0";

  private static final Pattern FAILURES =
      Pattern.compile(
          "http_server_requests_seconds_count\\{.*status=\"5(?!.*/readyz)"
              + "|varve_job_runs_total\\{.*result=\"failed\"");

  private final String name;
  private final Path directory;
  private final int httpPort;
  private final int etcdPort;
  private final Process process;
  private final Process guard;
  private final VarveClient client;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** Starts a node; {@code ports} has {@link #PORTS} for each node of the store. */
  SoakNode(SoakSettings settings, int index, List<Integer> ports, String part) throws IOException {
    name = "n" + (index + 1);
    directory = Files.createDirectories(settings.directory().resolve(name));
    httpPort = ports.get(PORTS * index);
    etcdPort = ports.get(PORTS * index + 1);
    ProcessBuilder builder =
        new ProcessBuilder(command(settings, ports))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve(part + ".log").toFile());
    builder
        .environment()
        .merge("VARVE_JAVA_OPTIONS", JAVA_OPTIONS, (own, more) -> own + " " + more);
    // glibc counts the free blocks in the cache of each thread as in use.
    builder.environment().put("GLIBC_TUNABLES", "glibc.malloc.tcache_count=0");
    if (!settings.memory().isEmpty()) {
      builder.environment().put("VARVE_MEMORY", settings.memory());
    }
    process = builder.start();
    // Its input ends when this process does, however that happens.
    guard = new ProcessBuilder("sh", "-c", "read _; kill -9 " + process.pid()).start();
    var _ = process.onExit().thenRun(guard.toHandle()::destroyForcibly);
    client = VarveClient.builder(uri()).discoverNodes(false).requestTimeout(PATIENCE).build();
  }

  private List<String> command(SoakSettings settings, List<Integer> ports) {
    List<String> command = new ArrayList<>(List.of(settings.launcher().toString(), "serve"));
    command.add("--varve.data-dir=" + data());
    command.add("--server.port=" + httpPort);
    command.add("--varve.etcd.enabled=true");
    command.add("--varve.etcd.port=" + etcdPort);
    command.addAll(SMALL_BOUNDS);
    if (settings.nodes() > 1) {
      String members =
          IntStream.range(0, settings.nodes())
              .mapToObj(i -> "n" + (i + 1) + "=127.0.0.1:" + ports.get(PORTS * i + 2))
              .collect(Collectors.joining(","));
      command.add("--varve.cluster.enabled=true");
      command.add("--varve.cluster.node-id=" + name);
      command.add("--varve.cluster.members=" + members);
      // Each sample stops a node for a full collection, which must not cause an election.
      command.add("--varve.cluster.election-timeout=5s");
    }
    return command;
  }

  String name() {
    return name;
  }

  Path data() {
    return directory.resolve("data");
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + httpPort);
  }

  int etcdPort() {
    return etcdPort;
  }

  Process process() {
    return process;
  }

  /** Returns a client that calls only this node. */
  VarveClient client() {
    return client;
  }

  void awaitReady() throws InterruptedException {
    while (!isReady()) {
      if (process.waitFor(1, TimeUnit.SECONDS)) {
        throw new IllegalStateException(name + " ended with " + process.exitValue());
      }
    }
  }

  private boolean isReady() throws InterruptedException {
    try {
      return get("/readyz").statusCode() == 200;
    } catch (IOException _) {
      return false;
    }
  }

  /** Returns the lines of a scrape. */
  List<String> scrape() throws IOException, InterruptedException {
    HttpResponse<String> response = get("/actuator/prometheus");
    if (response.statusCode() != 200) {
      throw new IOException("A scrape of " + name + " got " + response.statusCode());
    }
    return response.body().lines().toList();
  }

  /** Returns the node's counts of responses with 5xx and of failed jobs, unless they are 0. */
  List<String> failures() throws IOException, InterruptedException {
    return scrape().stream()
        .filter(line -> FAILURES.matcher(line).lookingAt() && !line.matches(".* 0(\\.0)?"))
        .map(line -> name + " " + line)
        .toList();
  }

  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    HttpRequest request = HttpRequest.newBuilder(uri().resolve(path)).timeout(PATIENCE).build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }

  @Override
  public void close() {
    client.close();
    http.shutdownNow();
    process.destroy();
    var _ =
        process.onExit().completeOnTimeout(process, PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    var _ = process.destroyForcibly().onExit().join();
    var _ = guard.onExit().join();
  }
}
