package io.varve.commit;

import io.varve.log.LogRecord;

/** A change of something other than keys that readers see, before it has its place in the order. */
public interface MetadataChange {
  /** Returns the record of the change at its place. */
  LogRecord at(long revision, long previous, long timeMs);

  /** The bytes of a part of the record whose length has no small bound, such as a list. */
  default int extraBytes() {
    return 0;
  }
}
