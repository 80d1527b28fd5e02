package io.varve.commit;

import io.varve.log.LogRecord;

/** A change of something other than keys that readers see, before it has its place in the order. */
public interface MetadataChange {
  /** Returns the record of the change at its place. */
  LogRecord at(long revision, long previous, long timeMs);
}
