package io.varve.storage.rocksdb;

import static java.util.Comparator.comparingLong;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The sizes of new SST files and of their blocks, chosen so that writing a file fits into a given
 * amount of memory.
 *
 * <p>An index has a key for each block. With long keys, or with rows that compress well, it can be
 * many times larger than the rows on disk. Larger blocks shrink the index, and smaller files bound
 * it. Both make other reads slower, so the shape changes only if the store has more such rows than
 * fit into the memory.
 *
 * @param blockBytes the size of a block; {@link #USUAL_BLOCK_BYTES} unless the keys are long
 * @param maxFileBytes the largest file that fits into the memory
 */
record SstShape(long blockBytes, long maxFileBytes) {
  static final long USUAL_BLOCK_BYTES = 4 << 10;
  static final SstShape USUAL = new SstShape(USUAL_BLOCK_BYTES, Long.MAX_VALUE);

  /** Rounding down to a power of two leaves at least half as many. */
  private static final int KEYS_PER_BLOCK = 24;

  private static final long MAX_BLOCK_BYTES = 512 << 10;

  /** Returns the shape for a store with these files. Sizes move in powers of two. */
  static SstShape fitting(List<SstProfile> files, long memoryBytes) {
    long keyBytes =
        firstToExceed(
                files,
                comparingLong(SstProfile::keyBytes).reversed(),
                USUAL_BLOCK_BYTES,
                memoryBytes)
            .map(SstProfile::keyBytes)
            .orElse(0L);
    long block =
        Math.clamp(
            Long.highestOneBit(KEYS_PER_BLOCK * keyBytes), USUAL_BLOCK_BYTES, MAX_BLOCK_BYTES);
    long maxFileBytes =
        firstToExceed(
                files,
                comparingLong(file -> file.fileBytes(block, memoryBytes)),
                block,
                memoryBytes)
            // At the least, a file is all index.
            .map(file -> Math.max(file.fileBytes(block, memoryBytes), memoryBytes / 4))
            .map(Long::highestOneBit)
            .orElse(Long.MAX_VALUE);
    return new SstShape(block, maxFileBytes);
  }

  boolean hasLargeBlocks() {
    return blockBytes > USUAL_BLOCK_BYTES;
  }

  /** Returns the file at which the files, merged in this order, no longer fit into the memory. */
  private static Optional<SstProfile> firstToExceed(
      List<SstProfile> files, Comparator<SstProfile> order, long blockBytes, long memoryBytes) {
    long sum = 0;
    for (SstProfile file : files.stream().sorted(order).toList()) {
      sum += file.memoryBytes(blockBytes);
      if (sum > memoryBytes) {
        return Optional.of(file);
      }
    }
    return Optional.empty();
  }
}
