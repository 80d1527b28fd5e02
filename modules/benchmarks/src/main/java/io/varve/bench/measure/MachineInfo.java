package io.varve.bench.measure;

import com.sun.management.OperatingSystemMXBean;
import io.varve.storage.rocksdb.RocksDbLibrary;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.rocksdb.RocksDB;

/**
 * What was measured on.
 *
 * @param cores that this process may use
 * @param commit of the sources, with {@code +changes} where some were not committed
 * @param fileSystem of the stores
 */
public record MachineInfo(
    int cores,
    String cpu,
    long memoryBytes,
    String os,
    String jvm,
    String rocksDb,
    String commit,
    String fileSystem) {
  private static final String UNKNOWN = "unknown";

  public static MachineInfo describe(RunDirectory directory) throws IOException {
    RocksDbLibrary.load();
    var os = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    return new MachineInfo(
        Runtime.getRuntime().availableProcessors(),
        processor(),
        os.getTotalMemorySize(),
        os.getName() + " " + os.getVersion() + " " + os.getArch(),
        System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"),
        RocksDB.rocksdbVersion().toString(),
        readCommit(),
        directory.fileSystem());
  }

  /** The model of the processor, as far as the system tells. */
  public static String processor() {
    try (Stream<String> lines = Files.lines(Path.of("/proc/cpuinfo"))) {
      return lines
          .filter(line -> line.startsWith("model name"))
          .map(line -> line.substring(line.indexOf(':') + 1).strip())
          .findFirst()
          .orElse(UNKNOWN);
    } catch (IOException _) {
      return UNKNOWN;
    }
  }

  /** Of the repository that the jar was built in. */
  private static String readCommit() {
    String place =
        Path.of(System.getProperty("java.class.path")).toAbsolutePath().getParent().toString();
    try {
      String changes =
          Programs.run("git", "-C", place, "status", "--porcelain", "--untracked-files=no");
      return Programs.run("git", "-C", place, "rev-parse", "HEAD")
          + (changes.isEmpty() ? "" : "+changes");
    } catch (IOException _) {
      return UNKNOWN;
    }
  }
}
