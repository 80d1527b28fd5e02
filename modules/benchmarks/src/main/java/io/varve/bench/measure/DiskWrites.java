package io.varve.bench.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What the disk below a directory is given to write, by all processes, as Linux counts it for the
 * device.
 *
 * <p>What Linux counts for a process is no measure of that: a file's pages may lie in memory in
 * large folios, and all of a folio counts each time that one of its pages is changed.
 */
public final class DiskWrites {
  private static final int SECTORS_WRITTEN = 6;
  private static final int SECTOR_BYTES = 512;

  private final Path statistics;

  /** Of the disk that has {@code directory}. */
  public DiskWrites(Path directory) throws IOException {
    long device = (long) Files.getAttribute(directory, "unix:dev");
    long major = device >>> 8 & 0xFFF | device >>> 32 & ~0xFFFL;
    long minor = device & 0xFF | device >>> 12 & ~0xFFL;
    this.statistics = Path.of("/sys/dev/block", major + ":" + minor, "stat");
  }

  /**
   * Writes out what is still in memory. Returns the bytes written since the machine started, or NaN
   * where the file system has no device of its own.
   */
  public double syncedBytes() throws IOException {
    if (!Files.exists(statistics)) {
      return Double.NaN;
    }
    Programs.run("sync");
    String[] fields = Files.readString(statistics).strip().split(" +");
    return Double.parseDouble(fields[SECTORS_WRITTEN]) * SECTOR_BYTES;
  }
}
