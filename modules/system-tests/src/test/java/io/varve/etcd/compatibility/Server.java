package io.varve.etcd.compatibility;

import static io.varve.ServerProcess.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.ServerProcess;
import io.varve.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A process that serves etcd's API on loopback: Varve, or the reference, etcd 3.5.16. */
record Server(boolean isReference, int grpcPort, int httpPort, Runnable stop)
    implements AutoCloseable {

  static Server varve(Path directory, String... settings) throws IOException {
    int port = FreePorts.find(1).getFirst();
    List<String> all = new ArrayList<>(List.of(settings));
    all.add("--spring.profiles.active=etcd");
    all.add("--server.address=127.0.0.1");
    all.add("--varve.etcd.port=" + port);
    ServerProcess process =
        ServerProcess.start(directory, "varve", List.of("-Xmx512m"), all.toArray(String[]::new));
    return new Server(false, port, process.port(), process::close);
  }

  static Server reference(Path directory) throws IOException, InterruptedException {
    String etcd = Program.find(Program.ETCD);
    assertThat(Program.start(directory, etcd, "--version").finish()).contains("Version: 3.5.16");
    List<Integer> ports = FreePorts.find(2);
    String clients = "http://127.0.0.1:" + ports.getFirst();
    String peers = "http://127.0.0.1:" + ports.getLast();
    Program process =
        Program.start(
            directory,
            etcd,
            "--data-dir=etcd",
            "--unsafe-no-fsync",
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers);
    process.awaitOutput("serving client traffic");
    return new Server(true, ports.getFirst(), ports.getFirst(), process::close);
  }

  String grpcAddress() {
    return "127.0.0.1:" + grpcPort;
  }

  /** Starts {@code etcdctl} against this server. */
  Program etcdctl(Path directory, String... arguments) throws IOException {
    List<String> all = new ArrayList<>();
    all.add("--endpoints=" + grpcAddress());
    all.add("--dial-timeout=" + PATIENCE.toSeconds() + "s");
    all.add("--command-timeout=" + PATIENCE.toSeconds() + "s");
    all.addAll(List.of(arguments));
    return Program.start(directory, Program.find(Program.ETCDCTL), all.toArray(String[]::new));
  }

  @Override
  public void close() {
    stop.run();
  }
}
