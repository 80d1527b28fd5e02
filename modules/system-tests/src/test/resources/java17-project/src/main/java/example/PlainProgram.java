package example;

import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.bulk.BulkLoadException;
import io.varve.client.watch.RangeCache;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Uses the client, and prints what it sees. The arguments are the server's URI and a token. */
public final class PlainProgram {
  private PlainProgram() {}

  public static void main(String[] arguments) throws Exception {
    URI uri = URI.create(arguments[0]);
    print("java", Runtime.version().feature());
    try (VarveClient varve = VarveClient.builder(uri).token(arguments[1]).build()) {
      readAndWrite(varve);
      watch(varve);
      print("state", varve.admin().status().state());
      print(
          "checkpoint", varve.admin().verifyCheckpoint(varve.admin().createCheckpoint().id()).ok());
    }
    refusedBulkLoad(uri);
    closeDuringWatch(VarveClient.builder(uri).token(arguments[1]).build());
    closeDuringCall();
    awaitEndOfThreads();

    // Neither of these is closed, and the JVM must end all the same.
    VarveClient forgotten = VarveClient.builder(uri).token(arguments[1]).build();
    RangeCache cache = forgotten.cache(VarveScan.prefix("users/"));
    cache.awaitCurrent(Duration.ofMinutes(1));
    print("cache", cache.get("users/42").orElseThrow().text());
  }

  private static void readAndWrite(VarveClient varve) {
    varve.put("users/42", "Ada");
    print("get", varve.get("users/42").orElseThrow().text());
    varve.transact(
        tx -> {
          tx.put("users/42", tx.get("users/42").orElseThrow().text() + " Lovelace");
          return null;
        });
    print("transaction", varve.get("users/42").orElseThrow().text());
    varve.bulkLoad(puts());
    print("bulk load", varve.count(VarveScan.prefix("bulk/")));
  }

  private static Stream<VarveOperation.Put> puts() {
    return IntStream.range(0, 20_000).mapToObj(i -> VarveOperation.put("bulk/" + i, "v"));
  }

  private static void watch(VarveClient varve) {
    WatchStream events = varve.watch(VarveScan.prefix("orders/")).open();
    varve.put("orders/1", "paid");
    WatchEvent event = events.next();
    while (!(event instanceof WatchEvent.Commit)) {
      event = events.next();
    }
    print("watch", ((WatchEvent.Commit) event).changes().get(0).key().text());
    readUntil(events, events::close);
    print("watch after its close", events.hasNext());
  }

  /** The server refuses this load before it asks for the body. */
  private static void refusedBulkLoad(URI uri) {
    try (VarveClient stranger = VarveClient.builder(uri).token("unknown").build()) {
      stranger.bulkLoad(puts());
    } catch (BulkLoadException e) {
      print("refused bulk load", e.code() + ", exact " + e.exact());
    }
  }

  private static void closeDuringWatch(VarveClient varve) {
    varve.cache(VarveScan.prefix("users/")).awaitCurrent(Duration.ofMinutes(1));
    WatchStream events = varve.watch(VarveScan.prefix("quiet/")).progress(Duration.ofMinutes(5)).open();
    readUntil(events, varve::close);
    print("watch after the client's close", events.hasNext());
  }

  /** Runs {@code close} while another thread waits for an event, and waits for that thread. */
  private static void readUntil(WatchStream events, Runnable close) {
    Thread reader = new Thread(() -> events.forEachRemaining(event -> {}));
    reader.start();
    while (Stream.of(reader.getStackTrace()).noneMatch(PlainProgram::readsASocket)) {
      Thread.yield();
    }
    close.run();
    join(reader);
  }

  private static boolean readsASocket(StackTraceElement frame) {
    return frame.getClassName().endsWith(".SocketChannelImpl")
        && frame.getMethodName().toLowerCase(Locale.ROOT).contains("read");
  }

  /** Closes a client whose server never responds. That server must see its connection end. */
  private static void closeDuringCall() throws IOException {
    try (var silent = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      VarveClient varve =
          VarveClient.connect(URI.create("http://127.0.0.1:" + silent.getLocalPort()));
      CompletableFuture<?> call = CompletableFuture.runAsync(varve.admin()::createCheckpoint);
      // The other connection asks for the members of the cluster.
      try (Socket one = silent.accept();
          Socket other = silent.accept()) {
        one.getInputStream().read();
        other.getInputStream().read();
        varve.close();
        one.getInputStream().readAllBytes();
        other.getInputStream().readAllBytes();
      }
      Throwable failure = call.handle((result, thrown) -> thrown.getCause()).join();
      print("call after the client's close", failure.getClass().getSimpleName());
    }
  }

  private static void awaitEndOfThreads() {
    Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("varve-"))
        .forEach(PlainProgram::join);
    print("threads of closed clients", "ended");
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void print(String what, Object value) {
    System.out.println(what + ": " + value);
  }
}
