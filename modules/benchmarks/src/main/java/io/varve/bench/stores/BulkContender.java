package io.varve.bench.stores;

import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A store in a comparison of large writes. Used by one thread. */
public interface BulkContender extends AutoCloseable {
  /** How long {@link #settle} waits between two checks. */
  long POLL_MS = 20;

  /** Writes the entries 0 to {@code entries - 1}, in as many commits as suit the store. */
  void load(int entries, IntFunction<byte[]> keys, IntFunction<byte[]> values) throws Exception;

  /** Writes the entries 0 to {@code entries - 1} in one atomic commit. */
  void commit(int entries, IntFunction<byte[]> keys, IntFunction<byte[]> values) throws Exception;

  byte @Nullable [] get(byte[] key) throws Exception;

  /** Brings everything written into SST files. */
  void flush() throws Exception;

  /** Waits until no compaction runs or is due. Four files at level 0 make a compaction due. */
  void settle() throws Exception;

  @Override
  void close();
}
