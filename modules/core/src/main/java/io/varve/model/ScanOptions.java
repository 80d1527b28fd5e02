package io.varve.model;

/**
 * The page size and order of a scan.
 *
 * @param limit most entries of a page, 1 or more
 * @param maxBytes bytes of keys and values after which a page ends; a page may exceed this limit by
 *     one entry
 * @param reverse whether to scan from the highest key down
 * @param keysOnly whether to return empty values, which are not read and do not count toward {@code
 *     maxBytes}
 */
public record ScanOptions(int limit, long maxBytes, boolean reverse, boolean keysOnly) {
  public ScanOptions {
    if (limit < 1 || maxBytes < 1) {
      throw new IllegalArgumentException("limit and maxBytes must be positive");
    }
  }

  /** Creates options for a scan that returns values. */
  public ScanOptions(int limit, long maxBytes, boolean reverse) {
    this(limit, maxBytes, reverse, false);
  }

  /** Returns options for the first {@code limit} entries, of any size. */
  public static ScanOptions first(int limit) {
    return new ScanOptions(limit, Long.MAX_VALUE, false);
  }
}
