package io.varve.bench.backup;

import io.varve.client.VarveClient;
import io.varve.client.VarveException;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server process, observed through its log, its metrics and {@code /proc}. */
final class MeasuredServer implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofHours(1);
  private static final int QUIET_SECONDS = 3;
  private static final Pattern HEAP_AFTER_GC = Pattern.compile("M->(\\d+)M");

  private final URI url = URI.create("http://127.0.0.1:" + FreePorts.find(1).getFirst());
  private final VarveClient client =
      VarveClient.builder(url).requestTimeout(Duration.ofMinutes(5)).build();
  private final Path log;
  private final Process process;

  /** Launches a server on the store in {@code data}, and does not wait. */
  MeasuredServer(Path jar, List<String> jvmOptions, Path data, List<String> settings)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvmOptions);
    command.addAll(List.of("-Xlog:gc", "-jar", jar.toString(), "--varve.data-dir=" + data));
    command.addAll(List.of("--server.address=127.0.0.1", "--server.port=" + url.getPort()));
    command.addAll(settings);
    log = data.resolveSibling("server-" + url.getPort() + ".log");
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  VarveClient client() {
    return client;
  }

  /** Waits until the log has {@code text}, and returns {@link System#nanoTime} of that moment. */
  long awaitLog(String text) throws IOException, InterruptedException {
    long began = System.nanoTime();
    while (!Files.readString(log).contains(text)) {
      if (!process.isAlive() || System.nanoTime() - began > PATIENCE.toNanos()) {
        throw new IOException("The server has not logged " + text + ":\n" + Files.readString(log));
      }
      Thread.sleep(25);
    }
    return System.nanoTime();
  }

  long awaitStarted() throws IOException, InterruptedException {
    return awaitLog("Started VarveApplication");
  }

  /** Flushes, and waits until RocksDB has run no compaction for some seconds. */
  void settle() throws IOException, InterruptedException {
    while (!tryFlush()) {
      Thread.sleep(100);
    }
    for (int quiet = 0; quiet < QUIET_SECONDS; ) {
      Thread.sleep(1000);
      quiet = metric("varve_rocksdb_running_compactions") == 0 ? quiet + 1 : 0;
    }
  }

  private boolean tryFlush() {
    try {
      var _ = client.admin().flush();
      return true;
    } catch (VarveException e) {
      if (!e.code().equals("JOB_RUNNING")) {
        throw e;
      }
      return false;
    }
  }

  long uploadedBytes() throws IOException {
    return metric("varve_backup_uploaded_bytes_total");
  }

  private long metric(String name) throws IOException {
    try (var body = url.resolve("/actuator/prometheus").toURL().openStream()) {
      String text = new String(body.readAllBytes(), StandardCharsets.UTF_8);
      return (long) Double.parseDouble(find("(?m)^" + name + "\\S* (\\S+)$", text));
    }
  }

  /** The peaks of the process so far. */
  String memory() throws IOException {
    String status = Files.readString(Path.of("/proc", Long.toString(process.pid()), "status"));
    long heapMebibytes =
        HEAP_AFTER_GC
            .matcher(Files.readString(log))
            .results()
            .mapToLong(found -> Long.parseLong(found.group(1)))
            .max()
            .orElse(0);
    return "peak RSS %s MiB, peak heap after GC %s MiB"
        .formatted(Long.parseLong(find("VmHWM:\\s*(\\d+)", status)) >> 10, heapMebibytes);
  }

  private static String find(String pattern, String text) throws IOException {
    Matcher found = Pattern.compile(pattern).matcher(text);
    if (!found.find()) {
      throw new IOException("Nothing matches " + pattern + ".");
    }
    return found.group(1);
  }

  /** Stops the server as an operator does. */
  @Override
  public void close() {
    client.close();
    process.destroy();
    var _ = process.onExit().join();
  }
}
