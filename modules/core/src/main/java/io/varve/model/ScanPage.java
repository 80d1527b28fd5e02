package io.varve.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of a scan.
 *
 * @param entries the entries, in the order of the scan
 * @param rest the range still to be scanned, which begins right after the last entry; null if the
 *     remaining range has no entry
 */
public record ScanPage(List<Entry> entries, @Nullable KeyRange rest) {
  /** Estimated heap bytes of the entries. */
  public long heapBytes() {
    return entries.stream().mapToLong(Entry::heapBytes).sum();
  }
}
