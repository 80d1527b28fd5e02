package io.varve.bench.worker;

import io.varve.bench.measure.DiskWrites;
import io.varve.bench.measure.ProcessSuspender;
import io.varve.bench.measure.ProcessUsage;
import io.varve.bench.measure.ReportJson;
import io.varve.bench.measure.ResourceCost;
import io.varve.bench.measure.RoundResult;
import io.varve.bench.stores.Dataset;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import tools.jackson.databind.JsonNode;

/**
 * A JVM of its own that does what it is told. While it has nothing to do it can be frozen, so that
 * what its store does in the background costs its own rounds and nobody else's. Used by one thread,
 * which must outlive it.
 */
public final class WorkerProcess implements AutoCloseable {
  /** A name and not a class literal, because the main class depends on this package. */
  private static final String MAIN_CLASS = "io.varve.bench.BenchmarkMain";

  private static final int CLOSE_SECONDS = 60;

  private final Process process;
  private final ProcessSuspender suspender;
  private final BufferedWriter commands;
  private final BufferedReader responses;

  private WorkerProcess(Process process, ProcessSuspender suspender) {
    this.process = process;
    this.suspender = suspender;
    this.commands = process.outputWriter(StandardCharsets.UTF_8);
    this.responses = process.inputReader(StandardCharsets.UTF_8);
  }

  /** Starts a JVM with these options on the class path of any build. */
  public static WorkerProcess start(
      String classPath, List<String> jvmOptions, ProcessSuspender suspender) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("-Dslf4j.internal.verbosity=ERROR");
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", classPath));
    command.addAll(List.of(MAIN_CLASS, "worker"));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    return new WorkerProcess(process, suspender);
  }

  /** Continues the process, has it do {@code command}, and freezes it. */
  public <T> T ask(WorkerRequest command, Class<T> response) throws IOException {
    suspender.thaw(process.pid());
    commands.write(ReportJson.LINES.writeValueAsString(command));
    commands.newLine();
    commands.flush();
    String line = responses.readLine();
    if (line == null) {
      throw new IllegalStateException("a worker ended in the middle of " + command);
    }
    suspender.freeze(process.pid());
    WorkerResponse given = ReportJson.LINES.readValue(line, WorkerResponse.class);
    JsonNode result = given.result();
    if (result == null) {
      throw new IllegalStateException("a worker failed at " + command + ": " + given.error());
    }
    return ReportJson.LINES.treeToValue(result, response);
  }

  /** Runs a round in the worker and adds its {@link ResourceCost}. */
  public RoundResult run(WorkerRequest.Increment command, DiskWrites disk) throws IOException {
    // Transactions run on their own threads. The main thread only checks the store's contents after
    // the round, which can take as much processor time as the round itself.
    return run(
        command,
        disk,
        Dataset.KEY_BYTES + Dataset.COUNTER_VALUE_BYTES,
        usage -> usage.cpuNanos() - usage.mainThreadNanos());
  }

  /**
   * Runs a round in the worker and adds its {@link ResourceCost}, which includes opening and
   * closing.
   */
  public RoundResult run(WorkerRequest.Bulk command, DiskWrites disk) throws IOException {
    return run(command, disk, Dataset.KEY_BYTES + Dataset.BULK_VALUE_BYTES, ProcessUsage::cpuNanos);
  }

  private RoundResult run(
      WorkerRequest command, DiskWrites disk, int entryBytes, ToLongFunction<ProcessUsage> cpuNanos)
      throws IOException {
    double writtenBefore = disk.syncedBytes();
    ProcessUsage before = ProcessUsage.of(process.toHandle());
    RoundResult round = ask(command, RoundResult.class);
    ProcessUsage after = ProcessUsage.of(process.toHandle());
    if (before == null || after == null) {
      return round;
    }
    return round.withCost(
        new ResourceCost(
            round.commits(),
            round.commits() * entryBytes,
            (cpuNanos.applyAsLong(after) - cpuNanos.applyAsLong(before)) / 1e9,
            disk.syncedBytes() - writtenBefore));
  }

  /** Ends the process as a power button would: nothing in it gets to run any more. */
  public void kill() throws InterruptedException {
    process.destroyForcibly();
    process.waitFor();
  }

  /** Ends the process by ending its input. Stores that are still open are not closed. */
  @Override
  public void close() {
    suspender.thaw(process.pid());
    try {
      commands.close();
    } catch (IOException _) {
      // It has ended already, and what it was asked has failed.
    }
    try {
      if (!process.waitFor(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        kill();
      }
    } catch (InterruptedException _) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }
}
