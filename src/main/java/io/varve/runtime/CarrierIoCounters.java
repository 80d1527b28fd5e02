package io.varve.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Sums Linux's I/O counters of the carrier threads, which excludes flush and compaction. */
final class CarrierIoCounters {
  private static final String CARRIER_PREFIX = "ForkJoinPool-";

  private CarrierIoCounters() {}

  static boolean areAvailable() {
    return Files.isReadable(Path.of("/proc/thread-self/io"));
  }

  /** Returns the bytes that the current carriers have read from disk rather than from cache. */
  static long diskReadBytes() {
    return sum("read_bytes");
  }

  static long sum(String counter) {
    try (Stream<Path> threads = Files.list(Path.of("/proc/self/task"))) {
      return threads.mapToLong(thread -> read(thread, counter + ": ")).sum();
    } catch (IOException | UncheckedIOException _) {
      return 0; // for instance, no file descriptor is free
    }
  }

  private static long read(Path thread, String prefix) {
    try {
      if (!Files.readString(thread.resolve("comm"), ISO_8859_1).startsWith(CARRIER_PREFIX)) {
        return 0;
      }
      return Files.readAllLines(thread.resolve("io")).stream()
          .filter(line -> line.startsWith(prefix))
          .mapToLong(line -> Long.parseLong(line.substring(prefix.length())))
          .sum();
    } catch (IOException _) {
      return 0; // the thread has ended
    }
  }
}
