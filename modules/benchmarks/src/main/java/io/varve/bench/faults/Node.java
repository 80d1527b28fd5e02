package io.varve.bench.faults;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A node of the group as a process, which can be killed, stopped and started again. */
final class Node implements AutoCloseable {
  private final int number;
  private final int httpPort;
  private final int raftPort;
  private final Path directory;
  private final List<String> server;
  private volatile @Nullable Process process;

  /**
   * A node that is not started yet.
   *
   * @param server the command that starts a server, without its settings
   */
  Node(int number, int httpPort, int raftPort, Path directory, List<String> server) {
    this.number = number;
    this.httpPort = httpPort;
    this.raftPort = raftPort;
    this.directory = directory;
    this.server = server;
  }

  int number() {
    return number;
  }

  String id() {
    return "n" + number;
  }

  URI uri(String path) {
    return URI.create("http://127.0.0.1:" + httpPort + path);
  }

  /** Starts it; {@code members} is what the group's nodes are told of each other. */
  void start(String members) throws IOException {
    start(
        List.of(
            "--varve.cluster.enabled=true",
            "--varve.cluster.node-id=" + id(),
            "--varve.cluster.port=" + raftPort,
            "--varve.cluster.members=" + members));
  }

  /** Starts it as a single store, outside any group. */
  void startAlone() throws IOException {
    start(List.of());
  }

  private void start(List<String> settings) throws IOException {
    Files.createDirectories(directory);
    List<String> command = new ArrayList<>(server);
    command.add("--server.port=" + httpPort);
    command.add("--varve.data-dir=" + directory.resolve("data"));
    command.addAll(settings);
    File log = directory.resolve("log").toFile();
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
            .start();
  }

  long pid() {
    return process().pid();
  }

  private Process process() {
    return Objects.requireNonNull(process, "it was never started");
  }

  boolean isAlive() {
    Process started = process;
    return started != null && started.isAlive();
  }

  /** Ends it as {@code kill -9} does. */
  void kill() {
    process().destroyForcibly().onExit().join();
  }

  /** Lets it stand still, as a machine that is suspended, until {@link #resume}. */
  void suspend() throws IOException {
    signal("-STOP");
  }

  void resume() throws IOException {
    signal("-CONT");
  }

  /** Ends it as an operator does, and waits until it has ended. */
  void stop() {
    process().destroy();
    process().onExit().join();
  }

  /** Has each write fail that would make a file larger than so many bytes; null for no limit. */
  void limitFiles(@Nullable Long maxBytes) throws IOException {
    run(
        "prlimit",
        "--pid=" + pid(),
        "--fsize=" + (maxBytes == null ? "unlimited" : maxBytes.toString()) + ":");
  }

  private void signal(String name) throws IOException {
    run("kill", name, Long.toString(pid()));
  }

  private static void run(String... command) throws IOException {
    int status = new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue();
    if (status != 0) {
      throw new IOException(command[0] + " ended with " + status);
    }
  }

  @Override
  public void close() {
    if (process != null) {
      kill();
    }
  }
}
