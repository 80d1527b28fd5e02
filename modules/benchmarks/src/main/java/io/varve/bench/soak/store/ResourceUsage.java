package io.varve.bench.soak.store;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the process with the store takes at one moment; null where nothing tells.
 *
 * @param heapUsedBytes of the JVM's heap, garbage included
 * @param residentBytes memory that the system has given to the process
 * @param fileDescriptors that are open
 * @param openHandles native objects that are open
 * @param sstBytes bytes of SST files
 * @param revision the newest
 * @param memory bytes of the parts of memory that are known
 */
public record ResourceUsage(
    @Nullable Long heapUsedBytes,
    @Nullable Long residentBytes,
    @Nullable Long fileDescriptors,
    @Nullable Long openHandles,
    @Nullable Long sstBytes,
    @Nullable Long revision,
    Map<MemoryPart, Long> memory) {
  static final ResourceUsage UNKNOWN =
      new ResourceUsage(null, null, null, null, null, null, Map.of());

  /** Resident memory that no part explains; too small by the heap that was never touched. */
  public @Nullable Long restBytes() {
    return residentBytes == null || memory.isEmpty()
        ? null
        : (Long) (residentBytes - memory.values().stream().mapToLong(Long::longValue).sum());
  }
}
