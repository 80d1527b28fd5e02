package io.varve.bench.backup;

import com.google.errorprone.annotations.FormatMethod;
import io.varve.bench.measure.RunDirectory;
import io.varve.bench.measure.RunOptions;
import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import picocli.CommandLine;

/** Measures the time, the bytes and the memory of a backup and a restore, and what writers lose. */
@CommandLine.Command(
    name = "backup",
    description = {
      "Backs up a server to an S3 server and restores it, beside rclone. Creates two buckets there,"
          + " and deletes them. Needs Linux, rclone on the path, AWS_ACCESS_KEY_ID and"
          + " AWS_SECRET_ACCESS_KEY."
    })
public final class BackupCommand implements Callable<Integer> {
  private static final int WRITERS = 32;
  private static final int WRITTEN_VALUE_BYTES = 100;
  private static final String BACKED_UP = "Backed up checkpoint";

  /** For the servers whose memory is measured: a larger heap would only fill with garbage. */
  private static final List<String> SMALL_HEAP = List.of("-Xmx256m");

  @CommandLine.Option(
      names = "--jar",
      paramLabel = "FILE",
      required = true,
      description = "The jar of the server.")
  private Path jar = Path.of("");

  @CommandLine.Option(
      names = "--endpoint",
      paramLabel = "URL",
      required = true,
      description = "The S3 server.")
  private String endpoint = "";

  @CommandLine.Option(
      names = "--bytes",
      paramLabel = "N",
      defaultValue = "5000000000",
      description = "Total size of the incompressible values. Default: ${DEFAULT-VALUE}.")
  private long bytes;

  @CommandLine.Option(
      names = "--value-bytes",
      paramLabel = "N",
      defaultValue = "4000",
      description = "Size of one value. Default: ${DEFAULT-VALUE}.")
  private int valueBytes;

  @CommandLine.Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "15",
      description =
          "How long writers are measured before and after a backup; they warm up for three times"
              + " as long. 0 omits the writers. Default: ${DEFAULT-VALUE}.")
  private int seconds;

  @CommandLine.Option(
      names = "--only-writers",
      description = "Omits the comparison with rclone, the restore and the second backup.")
  private boolean isOnlyWriters;

  @CommandLine.Mixin private RunOptions options = new RunOptions();

  private final String bucket = "varve-benchmark-" + ProcessHandle.current().pid();
  private final SplittableRandom random = new SplittableRandom(1);

  private record Transfer(long bytes, double seconds) {}

  @Override
  public Integer call() throws IOException, InterruptedException, ExecutionException {
    options.requirePositive("--value-bytes", valueBytes);
    Path directory = Files.createDirectories(options.runDirectory().next());
    Path data = directory.resolve("data");
    load(data);
    if (!isOnlyWriters) {
      measureTransfers(data);
    }
    if (seconds > 0) {
      measureWriters(data);
    }
    return 0;
  }

  private void measureTransfers(Path data) throws IOException, InterruptedException {
    var _ = rclone("mkdir", ":s3:" + bucket);
    Transfer first = backUp(data);
    double restoreSeconds = restore(data.resolveSibling("restored"));
    compareWithRclone(data, first, restoreSeconds);
    changeAndBackUp(data, first);
    var _ = rclone("purge", ":s3:" + bucket);
  }

  private long keys() {
    return bytes / valueBytes;
  }

  private void load(Path data) throws IOException, InterruptedException {
    try (var server = new MeasuredServer(jar, options.jvmOptions(), data, List.of())) {
      long began = server.awaitStarted();
      put(server.client(), LongStream.range(0, keys()));
      server.settle();
      print("load: %d keys of %d bytes in %.0f s", keys(), valueBytes, secondsSince(began));
    }
  }

  private void put(VarveClient client, LongStream keys) {
    var _ =
        client.bulkLoad(
            keys.mapToObj(
                key -> {
                  byte[] value = new byte[valueBytes];
                  random.nextBytes(value);
                  return VarveOperation.put(
                      "k/" + (1_000_000_000_000L + key), VarveValue.of(value));
                }));
  }

  private List<String> backupTo(String name, String interval) {
    return List.of(
        "--varve.backup.endpoint=" + endpoint,
        "--varve.backup.url=s3://" + name + "/varve",
        "--varve.backup.interval=" + interval);
  }

  private Transfer backUp(Path data) throws IOException, InterruptedException {
    try (var server = new MeasuredServer(jar, SMALL_HEAP, data, backupTo(bucket, "6h"))) {
      long began = server.awaitLog("Backing up to");
      double took = (server.awaitLog(BACKED_UP) - began) / 1e9;
      var _ = server.awaitStarted();
      Transfer first = new Transfer(server.uploadedBytes(), took);
      print("first backup: %d bytes in %.1f s; %s", first.bytes(), took, server.memory());
      return first;
    }
  }

  /** Returns the seconds from the first download until the copy is in place. */
  private double restore(Path data) throws IOException, InterruptedException {
    List<String> settings =
        List.of("--varve.backup.endpoint=" + endpoint, "--varve.restore=s3://" + bucket + "/varve");
    double took;
    try (var server = new MeasuredServer(jar, SMALL_HEAP, data, settings)) {
      long began = server.awaitLog("Restoring store");
      took = (server.awaitLog("Restored checkpoint") - began) / 1e9;
      double ready = (server.awaitStarted() - began) / 1e9;
      print("restore: %.1f s, serving after %.1f s; %s", took, ready, server.memory());
      if (server.client().get("k/" + (1_000_000_000_000L + keys() - 1)).isEmpty()) {
        throw new IllegalStateException("The restored store lacks its last key.");
      }
    }
    RunDirectory.delete(data);
    return took;
  }

  private void compareWithRclone(Path data, Transfer backup, double restoreSeconds)
      throws IOException, InterruptedException {
    String remote = ":s3:" + bucket + "/rclone";
    Path copy = data.resolveSibling("copy");
    double up = rclone("copy", "--include=*.sst", data.resolve("db").toString(), remote);
    double down = rclone("copy", remote, copy.toString());
    print("rclone: %d bytes up in %.1f s, down in %.1f s", RunDirectory.bytes(copy), up, down);
    print("backup / rclone: %.2f", backup.seconds() / up);
    print("restore / rclone: %.2f", restoreSeconds / down);
    RunDirectory.delete(copy);
  }

  /** The log of the changes counts too. A restart with a short interval starts the checkpoint. */
  private void changeAndBackUp(Path data, Transfer first) throws IOException, InterruptedException {
    long logBytes;
    try (var server = new MeasuredServer(jar, options.jvmOptions(), data, backupTo(bucket, "6h"))) {
      var _ = server.awaitStarted();
      put(server.client(), random.longs(0, keys()).distinct().limit(keys() / 100));
      server.settle();
      long revision = server.client().admin().status().revision();
      while (server.client().admin().backups().stores().getFirst().ranges().getLast().toRevision()
          < revision) {
        Thread.sleep(500);
      }
      logBytes = server.uploadedBytes();
    }
    try (var server = new MeasuredServer(jar, options.jvmOptions(), data, backupTo(bucket, "1s"))) {
      var _ = server.awaitLog(BACKED_UP);
      var _ = server.awaitStarted();
      long next = server.uploadedBytes();
      print("after 1 %% changed: %d bytes of log, %d of the next checkpoint", logBytes, next);
      print("next / first: %.3f", (double) (logBytes + next) / first.bytes());
    }
  }

  /** The backup begins when its bucket exists, so that one warm server shows all three phases. */
  private void measureWriters(Path data)
      throws IOException, InterruptedException, ExecutionException {
    String late = bucket + "-late";
    LongAdder writes = new LongAdder();
    AtomicBoolean isDone = new AtomicBoolean();
    try (var server = new MeasuredServer(jar, options.jvmOptions(), data, backupTo(late, "6h"));
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var _ = server.awaitStarted();
      List<Future<?>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        writers.add(threads.submit(() -> write(server.client(), writes, isDone)));
      }
      try {
        measurePhases(server, late, writes);
      } finally {
        isDone.set(true);
      }
      for (Future<?> writer : writers) {
        var _ = writer.get();
      }
    }
    var _ = rclone("purge", ":s3:" + late);
  }

  private void measurePhases(MeasuredServer server, String late, LongAdder writes)
      throws IOException, InterruptedException {
    Thread.sleep(3000L * seconds);
    double before = rate(writes);
    var _ = rclone("mkdir", ":s3:" + late);
    long began = server.awaitLog("The backup of the log works again");
    writes.reset();
    double took = (server.awaitLog(BACKED_UP) - began) / 1e9;
    double during = writes.sum() / took;
    double after = rate(writes);
    print(
        "puts per second of %d writers: %.0f before, %.0f during a full backup (%.1f s), %.0f"
            + " after",
        WRITERS, before, during, took, after);
    print("during / the higher of before and after: %.2f", during / Math.max(before, after));
  }

  private static void write(VarveClient client, LongAdder writes, AtomicBoolean isDone) {
    byte[] value = new byte[WRITTEN_VALUE_BYTES];
    while (!isDone.get()) {
      ThreadLocalRandom.current().nextBytes(value);
      var _ = client.put("w/" + ThreadLocalRandom.current().nextInt(100_000), VarveValue.of(value));
      writes.increment();
    }
  }

  private double rate(LongAdder writes) throws InterruptedException {
    long began = System.nanoTime();
    writes.reset();
    Thread.sleep(1000L * seconds);
    return writes.sum() / secondsSince(began);
  }

  /** Runs rclone with its default concurrency and checksums, and returns its seconds. */
  private double rclone(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("rclone", "--config=", "--s3-provider=Other", "--s3-env-auth"));
    command.add("--s3-endpoint=" + endpoint);
    command.addAll(List.of(arguments));
    long began = System.nanoTime();
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IOException("This has failed: " + String.join(" ", command));
    }
    return secondsSince(began);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  @FormatMethod
  @SuppressWarnings("SystemOut") // the report is the output of this command
  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
