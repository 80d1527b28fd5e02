package io.varve.faults.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs a command of {@code fault-tests.jar} on the jar of the service, in a directory of a test.
 */
final class LabCommand implements AutoCloseable {
  private final String name;
  private final Path directory;
  private final List<Process> runs = new ArrayList<>();

  LabCommand(String name, Path directory) {
    this.name = name;
    this.directory = directory;
  }

  Process start(String... options) throws IOException {
    List<String> command = new ArrayList<>();
    command.addAll(List.of(Subprocesses.ofJdk("java"), "-jar", "target/fault-tests.jar"));
    command.addAll(List.of(name, "--out=" + directory));
    command.add("--jar=" + System.getProperty("varve.server.jar"));
    command.addAll(List.of(options));
    runs.add(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start());
    return runs.getLast();
  }

  String output() throws IOException {
    return Files.readString(directory.resolve("output"));
  }

  /** Returns the loop devices whose files belong to this test. */
  List<String> loopDevices() throws IOException {
    Process losetup = new ProcessBuilder("losetup", "--list").start();
    try (Stream<String> lines = losetup.inputReader().lines()) {
      return lines.filter(line -> line.contains(directory.toString())).toList();
    }
  }

  /** Kills the runs that have not ended. */
  @Override
  public void close() {
    runs.forEach(Process::destroyForcibly);
  }
}
