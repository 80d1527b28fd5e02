package io.varve.backup.archive;

import java.nio.charset.StandardCharsets;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.apache.commons.compress.archivers.zip.ZipEncodingHelper;
import org.apache.commons.io.function.Uncheck;
import org.jspecify.annotations.Nullable;

/** The block before a regular file in a tar file. */
record TarHeader(String path, long bytes, long modifiedEpochSeconds) {
  static final int BLOCK_BYTES = 512;

  /** The zeros that end a tar file. */
  static final int TRAILER_BYTES = 2 * BLOCK_BYTES;

  /** A regular file that only its owner may read and write. */
  private static final int MODE = 0100600;

  private static final int SIZE_OFFSET = 124;
  private static final int MODIFIED_OFFSET = 136;

  /**
   * Parses a block. Returns null unless {@link #format} would produce exactly this block. This
   * check rules out links, devices, sparse files and extended headers, and detects any changed
   * byte.
   */
  static @Nullable TarHeader parse(byte[] block) {
    try {
      TarHeader header =
          new TarHeader(
              TarUtils.parseName(block, 0, TarConstants.NAMELEN),
              TarUtils.parseOctalOrBinary(block, SIZE_OFFSET, TarConstants.SIZELEN),
              TarUtils.parseOctalOrBinary(block, MODIFIED_OFFSET, TarConstants.MODTIMELEN));
      return Arrays.equals(block, header.format()) ? header : null;
    } catch (IllegalArgumentException _) {
      return null;
    }
  }

  byte[] format() {
    TarArchiveEntry entry = new TarArchiveEntry(path, TarConstants.LF_NORMAL, true);
    entry.setMode(MODE);
    entry.setSize(bytes);
    entry.setLastModifiedTime(FileTime.from(modifiedEpochSeconds, TimeUnit.SECONDS));
    byte[] block = new byte[BLOCK_BYTES];
    var names = ZipEncodingHelper.getZipEncoding(StandardCharsets.UTF_8);
    // With binary numbers, a file may have 8 GiB and more.
    Uncheck.run(() -> entry.writeEntryHeader(block, names, true));
    return block;
  }

  /** The number of zeros that fill the last block of the file. */
  int paddingBytes() {
    return Math.floorMod(-bytes, BLOCK_BYTES);
  }
}
