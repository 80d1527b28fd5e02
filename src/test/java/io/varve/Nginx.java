package io.varve;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** An nginx process. Outside CI, a test that starts nginx is skipped if nginx is not installed. */
public final class Nginx implements AutoCloseable {
  private static final String CONFIGURATION =
      """
      daemon off;
      master_process off;
      pid nginx.pid;
      events {}
      http {
        access_log off;
        client_body_temp_path body;
        proxy_temp_path proxy;
        fastcgi_temp_path fastcgi;
        uwsgi_temp_path uwsgi;
        scgi_temp_path scgi;
        include site.conf;
      }
      """;

  private final Process process;

  private Nginx(Process process) {
    this.process = process;
  }

  /** Starts nginx with {@code site} in its {@code http} block, and waits until it listens. */
  public static Nginx start(Path directory, int port, String site) throws IOException {
    Files.writeString(directory.resolve("site.conf"), site);
    Path file = Files.writeString(directory.resolve("nginx.conf"), CONFIGURATION);
    Path log = directory.resolve("nginx.log");
    Process process =
        new ProcessBuilder(
                program(), "-p", directory.toString(), "-e", "stderr", "-c", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      await()
          .atMost(ServerProcess.PATIENCE)
          .failFast(() -> !process.isAlive())
          .ignoreExceptions()
          .until(() -> accepts(port));
      return new Nginx(process);
    } catch (RuntimeException e) {
      process.destroyForcibly();
      throw new IOException("nginx has not started: " + Files.readString(log), e);
    }
  }

  private static String program() {
    String found =
        Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":", -1))
            .map(directory -> Path.of(directory, "nginx"))
            .filter(Files::isExecutable)
            .map(Path::toString)
            .findFirst()
            .orElse("");
    assumeTrue(System.getenv("CI") != null || !found.isEmpty(), "needs nginx-light of Debian");
    return found;
  }

  private static boolean accepts(int port) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
