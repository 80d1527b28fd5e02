package io.varve.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One way to damage one file of a data directory.
 *
 * @param file the path of the file in the data directory
 * @param position the first byte that is damaged
 */
@NullMarked
record FileDamage(String file, Kind kind, int position) {
  enum Kind {
    FLIPPED_BIT,
    ZEROED_SECTOR,
    ZEROED_BLOCK,
    TRUNCATED,
    DELETED
  }

  private static final int SECTOR_BYTES = 512;
  private static final int BLOCK_BYTES = 4096;

  /** Damage of each kind in each of {@code regions} equal parts of the file, and at its ends. */
  static List<FileDamage> allOf(String file, byte[] content, int regions, Random random) {
    int used = content.length;
    while (file.startsWith("log/") && used > 0 && content[used - 1] == 0) {
      used--; // a segment is filled with zeros before it is used
    }
    List<FileDamage> all = new ArrayList<>();
    all.add(new FileDamage(file, Kind.DELETED, 0));
    for (int region = -1; region <= regions && used > 0; region++) {
      int position =
          Math.clamp((long) ((region + random.nextDouble()) * used / regions), 0, used - 1);
      all.add(new FileDamage(file, Kind.FLIPPED_BIT, position));
      if (region % 2 != 0 || region == regions) {
        all.add(new FileDamage(file, Kind.TRUNCATED, position));
        all.add(new FileDamage(file, Kind.ZEROED_SECTOR, position & -SECTOR_BYTES));
        all.add(new FileDamage(file, Kind.ZEROED_BLOCK, position & -BLOCK_BYTES));
      }
    }
    return all.stream()
        .distinct()
        .filter(damage -> !Arrays.equals(damage.applyTo(content), content))
        .toList();
  }

  /** Returns the damaged content; null if the file is deleted. */
  byte @Nullable [] applyTo(byte[] content) {
    byte[] damaged = content.clone();
    switch (kind) {
      case FLIPPED_BIT -> damaged[position] ^= (byte) (1 << position % 8);
      case ZEROED_SECTOR -> zero(damaged, SECTOR_BYTES);
      case ZEROED_BLOCK -> zero(damaged, BLOCK_BYTES);
      case TRUNCATED -> damaged = Arrays.copyOf(content, position);
      case DELETED -> damaged = null;
    }
    return damaged;
  }

  private void zero(byte[] content, int bytes) {
    Arrays.fill(content, position, Math.min(content.length, position + bytes), (byte) 0);
  }

  String fileName() {
    return file.substring(file.lastIndexOf('/') + 1);
  }

  /** The kind of file: its path with every number left out. */
  String fileKind() {
    return file.replaceFirst("^(log|checkpoints)/[^/]+/", "$1/*/")
        .replaceAll("[0-9a-f]{16}\\.lock", "*.lock")
        .replaceAll("[0-9][-0-9]{5,}", "*");
  }
}
