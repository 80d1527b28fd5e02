package io.varve.bench.compare;

import io.varve.bench.measure.ProcessTree;
import io.varve.bench.measure.Programs;
import io.varve.bench.measure.Round;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.json.JsonMapper;

/**
 * A JVM with one store. Between its rounds it is frozen, so that the background work of its store
 * slows only its own rounds. Used by one thread.
 */
final class WorkerProcess implements AutoCloseable {
  /** A name and not a class literal, because the main class depends on this package. */
  private static final String MAIN_CLASS = "io.varve.bench.BenchmarkMain";

  private final Process process;
  private final ProcessTree tree;

  /** Starts a JVM with these options on the class path of any build. */
  WorkerProcess(String classPath, List<String> jvmOptions) throws IOException {
    List<String> command =
        new ArrayList<>(List.of(Programs.java(), "--enable-native-access=ALL-UNNAMED"));
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", classPath, MAIN_CLASS, "worker"));
    this.process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    this.tree = new ProcessTree(process.pid());
    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
  }

  Round run(Task task) throws IOException {
    tree.resume();
    process.outputWriter().write(JsonMapper.shared().writeValueAsString(task) + "\n");
    process.outputWriter().flush();
    String line = process.inputReader().readLine();
    if (line == null) {
      throw new IOException("A worker has failed at " + task + ".");
    }
    tree.suspend();
    return JsonMapper.shared().readValue(line, Round.Figures.class).toRound();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
