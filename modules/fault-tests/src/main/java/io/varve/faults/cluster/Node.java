package io.varve.faults.cluster;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A server process that can be killed, paused and started again. One thread at a time may change
 * it; any thread may ask for its state.
 */
public final class Node implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MS = 1000;

  /** Where it listens for other nodes. */
  final int peerPort;

  /** Where it serves etcd's gRPC API, in a run that uses it. */
  final int etcdPort;

  private final String id;
  private final Api api;
  private final Path directory;
  private final Path log;
  private volatile @Nullable Process process;
  private volatile boolean isPaused;

  /** Creates a node that is not started yet. {@code directory} receives its log and its data. */
  Node(String id, Api api, int peerPort, int etcdPort, Path directory) {
    this.id = id;
    this.api = api;
    this.peerPort = peerPort;
    this.etcdPort = etcdPort;
    this.directory = directory;
    this.log = directory.resolve("log");
  }

  static List<String> idsOf(List<Node> nodes) {
    return nodes.stream().map(Node::id).toList();
  }

  public String id() {
    return id;
  }

  public Api api() {
    return api;
  }

  public Api api(Duration timeout) {
    return api.withTimeout(timeout);
  }

  String host() {
    return api.node().getHost();
  }

  int httpPort() {
    return api.node().getPort();
  }

  /** Returns {@code host:port} for connections from other nodes. */
  String peerAddress() {
    return host() + ":" + peerPort;
  }

  /** Returns the directory at which a {@link Disk} may be mounted. */
  public Path volume() {
    return directory.resolve("disk");
  }

  Path dataDirectory() {
    return volume().resolve("data");
  }

  /** Returns a directory that is emptied before each start: a killed JVM leaves large files. */
  Path temporaryDirectory() {
    return directory.resolve("tmp");
  }

  void start(List<String> command) throws IOException {
    deleteRecursively(temporaryDirectory());
    Files.createDirectories(temporaryDirectory());
    isPaused = false;
    process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start();
  }

  /** Waits until the HTTP port accepts connections; throws if the process ends instead. */
  void awaitListening() {
    Waits.await("the HTTP port of node " + id, () -> !isAlive() || isListening());
    requireAlive();
  }

  /** Throws {@link IllegalStateException} if the process has ended. */
  void requireAlive() {
    if (!isAlive()) {
      throw new IllegalStateException("Node " + id + " has ended by itself; see " + log + ".");
    }
  }

  /** Returns the end of its log, without stack traces and slow transactions. */
  List<String> lastLogLines(int count) {
    try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
      List<String> kept =
          lines
              .filter(line -> !line.isBlank() && !line.startsWith("\t"))
              .filter(line -> !line.contains("Slow transaction"))
              .toList();
      return kept.subList(Math.max(0, kept.size() - count), kept.size());
    } catch (IOException e) {
      return List.of("Its log cannot be read: " + e);
    }
  }

  public boolean isListening() {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(host(), httpPort()), CONNECT_TIMEOUT_MS);
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private Process process() {
    return Objects.requireNonNull(process, "the node was never started");
  }

  public boolean isAlive() {
    Process started = process;
    return started != null && started.isAlive();
  }

  /** Returns whether the process is alive and not paused. */
  boolean isRunning() {
    return isAlive() && !isPaused;
  }

  /** Sends {@code SIGKILL}, and waits for the end of the process. */
  public void kill() {
    process().destroyForcibly().onExit().join();
  }

  /** Sends {@code SIGKILL}, and returns at once: the process may be waiting for its disk. */
  public void killWithoutWaiting() {
    var _ = process().toHandle().destroyForcibly();
  }

  /** Sends {@code SIGTERM}, and waits for the end of the process. */
  void stop() {
    process().destroy();
    Waits.await("the end of node " + id, () -> !isAlive());
  }

  /** Sends {@code SIGSTOP}. */
  void pause() throws IOException {
    isPaused = true;
    Subprocesses.run("kill", "-STOP", process().pid());
  }

  /** Continues the process if it is paused. */
  void resume() throws IOException {
    if (isPaused) {
      Subprocesses.run("kill", "-CONT", process().pid());
      isPaused = false;
    }
  }

  /** Makes each write beyond an offset in any file fail; the offset may be {@code unlimited}. */
  void limitFiles(String maxBytes) throws IOException {
    Subprocesses.run("prlimit", "--pid=" + process().pid(), "--fsize=" + maxBytes + ":");
  }

  void deleteData() throws IOException {
    deleteRecursively(dataDirectory());
  }

  private static void deleteRecursively(Path root) throws IOException {
    if (Files.exists(root)) {
      MoreFiles.deleteRecursively(root, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  @Override
  public void close() throws IOException {
    if (process != null) {
      kill();
    }
    deleteRecursively(temporaryDirectory());
  }
}
