package io.varve.bench.evm;

import io.varve.bench.measure.ProcessTree;
import io.varve.bench.measure.Programs;
import io.varve.bench.measure.Runner;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import tools.jackson.databind.JsonNode;

/** A development chain in a process of its own, which ends when this JVM exits. */
record ChainServer(String name, URI url, Process process) implements Runner.Contender {
  /** The npm project with the other chains. */
  static final Path RIVALS = Path.of("modules/benchmarks/scripts/evm");

  /** The resolution of {@link #processorNanos} on Linux. */
  static final long TICK_NANOS = 10_000_000;

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** Starts Varve with its default settings, so each transaction is synced before its response. */
  static ChainServer varve(Path jar, Path directory) throws IOException, InterruptedException {
    int port = FreePorts.find(1).getFirst();

    ProcessBuilder builder =
        new ProcessBuilder(
            Programs.java(),
            "-jar",
            jar.toString(),
            "--spring.profiles.active=evm-dev",
            "--server.address=127.0.0.1",
            "--server.port=" + port,
            "--varve.data-dir=" + directory,
            "--spring.main.banner-mode=off",
            "--logging.level.root=error");
    return start("varve", URI.create("http://127.0.0.1:" + port + "/v1/evm/dev"), builder);
  }

  /** Starts anvil, or one of the chains of {@code serve.js}. */
  static ChainServer rival(String name) throws IOException, InterruptedException {
    if (!Files.isDirectory(RIVALS.resolve("node_modules"))) {
      throw new IOException("Install the other chains first: npm install --prefix " + RIVALS);
    }
    int port = FreePorts.find(1).getFirst();
    ProcessBuilder builder =
        name.equals("anvil")
            ? new ProcessBuilder(
                anvil().toString(),
                "--silent",
                "--hardfork=osaka",
                "--accounts=20",
                "--port=" + port)
            : new ProcessBuilder("node", "serve.js", name, Integer.toString(port));
    return start(
        name, URI.create("http://127.0.0.1:" + port + "/"), builder.directory(RIVALS.toFile()));
  }

  /** Returns the program itself, so that the process is not that of npm's wrapper. */
  private static Path anvil() throws IOException {
    try (var packages =
        Files.newDirectoryStream(RIVALS.resolve("node_modules/@foundry-rs"), "anvil-*")) {
      return packages.iterator().next().resolve("bin/anvil").toAbsolutePath();
    }
  }

  private static ChainServer start(String name, URI url, ProcessBuilder builder)
      throws IOException, InterruptedException {
    Process process = builder.inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    long began = System.nanoTime();
    while (true) {
      try (RpcConnection _ = new RpcConnection(url)) {
        return new ChainServer(name, url, process);
      } catch (IOException e) {
        if (process.waitFor(Duration.ofMillis(100))
            || System.nanoTime() - began > PATIENCE.toNanos()) {
          throw new IOException(name + " did not start.", e);
        }
      }
    }
  }

  @Override
  public void beginTurn() throws IOException {
    new ProcessTree(process.pid()).resume();
  }

  @Override
  public void endTurn() throws IOException {
    new ProcessTree(process.pid()).suspend();
  }

  /** Returns the processor time of all its threads so far. */
  long processorNanos() {
    return process.info().totalCpuDuration().orElseThrow().toNanos();
  }

  JsonNode call(String method, Object... parameters) throws IOException {
    try (RpcConnection connection = new RpcConnection(url)) {
      return connection.call(method, parameters);
    }
  }
}
