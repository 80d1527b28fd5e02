package io.varve.bench.http;

import io.varve.bench.measure.ProcessTree;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A server and the requests that it gets. */
public final class LoadRun {
  /** The protocols in which the generator can put and get. */
  public enum Api {
    VARVE,
    POSTGRESQL,
    RESP,
    ETCD_GRPC
  }

  /** The statement that PostgreSQL needs before it gets requests. */
  public static final String POSTGRESQL_TABLE = PostgresProtocol.CREATE_TABLE;

  private static final int PRELOAD_SECONDS = 3600;

  private final InetSocketAddress address;
  private final Protocol protocol;
  private final Entries entries;
  private final long serverPid;

  private record Usage(CpuTimes cpu, @Nullable Long serverResidentBytes) {}

  /** Requests to {@code address}. The usage of process {@code serverPid} is measured. */
  private LoadRun(InetSocketAddress address, Protocol protocol, Entries entries, long serverPid) {
    this.address = address;
    this.protocol = protocol;
    this.entries = entries;
    this.serverPid = serverPid;
  }

  /** Puts and gets on loopback. Each value begins with its key, which a get must find there. */
  public static LoadRun onLoopback(Api api, int port, long serverPid, int keys, int valueBytes) {
    Entries entries = new Entries(keys, valueBytes);
    String authority = "127.0.0.1:" + port;
    Protocol protocol =
        switch (api) {
          case VARVE -> new HttpProtocol(authority, entries);
          case POSTGRESQL -> new PostgresProtocol(entries);
          case RESP -> new RespProtocol(entries);
          case ETCD_GRPC -> new EtcdGrpcProtocol(authority, entries);
        };
    return new LoadRun(new InetSocketAddress("127.0.0.1", port), protocol, entries, serverPid);
  }

  /** Writes keys 0 to {@code keys - 1}, with a put for each. */
  public void preload(int keys, int connections) throws IOException, InterruptedException {
    try (ExecutorService threads = Executors.newFixedThreadPool(connections)) {
      List<Future<?>> parts = new ArrayList<>();
      for (long part = 0; part < connections; part++) {
        int start = (int) (keys * part / connections);
        int end = (int) (keys * (part + 1) / connections);
        parts.add(
            threads.submit(
                () -> {
                  preloadPart(start, end);
                  return null;
                }));
      }
      for (Future<?> part : parts) {
        part.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("Cannot write the keys: " + e.getCause().getMessage(), e);
    }
  }

  private void preloadPart(int start, int end) throws IOException {
    ConnectionStatistics tally = new ConnectionStatistics(MeasurementWindow.of(0, PRELOAD_SECONDS));
    Connection connection =
        connection(
            LoadWorkload.PUT,
            protocol.template(LoadWorkload.PUT),
            new SplittableRandom(start),
            tally);
    new Preload(connection, tally).run(start, end);
  }

  /** Keeps {@code count} connections busy. */
  public LoadResult run(
      LoadWorkload workload, int count, int round, double warmupSeconds, double seconds)
      throws IOException, InterruptedException {
    RequestTemplate template = protocol.template(workload);
    MeasurementWindow window = MeasurementWindow.of(warmupSeconds, seconds);
    SplittableRandom random = new SplittableRandom(1_000L * count + round);
    List<ConnectionStatistics> tallies = new ArrayList<>();
    List<Connection> connections = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ConnectionStatistics tally = new ConnectionStatistics(window);
      tallies.add(tally);
      connections.add(connection(workload, template, random.split(), tally));
    }
    CompletableFuture<Usage> usage = measureUsage(window);
    // PostgreSQL ends a process with each connection, so they stay open until the usage is read.
    EventLoop.run(connections, window, () -> usage.exceptionally(_ -> null).join());
    try {
      Usage used = usage.get();
      return LoadResult.of(window, tallies, used.cpu(), used.serverResidentBytes());
    } catch (ExecutionException e) {
      throw new IOException("CPU times could not be read: " + e.getCause().getMessage(), e);
    }
  }

  private Connection connection(
      LoadWorkload workload,
      RequestTemplate template,
      SplittableRandom random,
      ConnectionStatistics tally) {
    return new Connection(
        address, new Request(template, entries, random), protocol.newCodec(workload), tally);
  }

  /** What the processes use from the window's start to its end. */
  private CompletableFuture<Usage> measureUsage(MeasurementWindow window) {
    CompletableFuture<Usage> usage = new CompletableFuture<>();
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              try {
                sleepUntil(window.startNanos());
                CpuTimes start = CpuTimes.now(serverPid);
                sleepUntil(window.endNanos());
                CpuTimes cpu = CpuTimes.now(serverPid).minus(start);
                Long bytes = new ProcessTree(serverPid).residentBytes();
                usage.complete(new Usage(cpu, bytes));
              } catch (InterruptedException | RuntimeException e) {
                usage.completeExceptionally(e);
              }
            });
    return usage;
  }

  private static void sleepUntil(long nanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanos - System.nanoTime());
  }
}
