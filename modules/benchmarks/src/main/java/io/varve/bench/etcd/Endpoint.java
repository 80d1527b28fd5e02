package io.varve.bench.etcd;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.varve.bench.measure.Runner;
import io.varve.etcd.api.KVGrpc;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server that runs on this machine, and a connection to it. */
final class Endpoint implements Runner.Contender, AutoCloseable {
  private static final Pattern FORM = Pattern.compile("(\\w+)=([^/]+)/([0-9]+)");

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

  @Override
  public String name() {
    return name;
  }

  KVGrpc.KVStub kv() {
    return KVGrpc.newStub(channel);
  }

  long cpuNanos() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
