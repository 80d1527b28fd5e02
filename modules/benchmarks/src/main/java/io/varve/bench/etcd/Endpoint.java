package io.varve.bench.etcd;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.varve.etcd.api.KVGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server that runs on this machine, and a connection to it. */
final class Endpoint implements AutoCloseable {
  private static final Pattern FORM = Pattern.compile("(\\w+)=([^/]+)/([0-9]+)");
  private static final long BYTES_PER_KB = 1024;

  private final String name;
  private final String target;
  private final ProcessHandle process;
  private final ManagedChannel channel;

  /** Connects to {@code NAME=HOST:PORT/PID}. Throws {@link IllegalArgumentException}. */
  Endpoint(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException("A server is NAME=HOST:PORT/PID, not " + text + ".");
    }
    this.name = parts.group(1);
    this.process =
        ProcessHandle.of(Long.parseLong(parts.group(3)))
            .orElseThrow(() -> new IllegalArgumentException("No process has the id in " + text));
    this.target = parts.group(2);
    this.channel = connect();
  }

  /** Opens another connection, which the caller shuts down. */
  ManagedChannel connect() {
    return NettyChannelBuilder.forTarget(target)
        .usePlaintext()
        .directExecutor()
        .disableRetry()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .build();
  }

  String name() {
    return name;
  }

  KVGrpc.KVStub kv() {
    return KVGrpc.newStub(channel);
  }

  KVGrpc.KVBlockingStub blockingKv() {
    return KVGrpc.newBlockingStub(channel);
  }

  long cpuNanos() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  /** Returns a field of the process's status in Linux, such as {@code VmRSS}. */
  long memoryBytes(String field) throws IOException {
    return Files.readAllLines(Path.of("/proc", Long.toString(process.pid()), "status")).stream()
        .filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * BYTES_PER_KB)
        .sum();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
