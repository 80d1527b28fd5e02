package io.varve.commit;

import io.varve.log.LogRecord;

/** A change of metadata that is visible to readers, before the change has been given a revision. */
public interface MetadataChange {
  /** Returns the log record of this change at the given position in the commit order. */
  LogRecord at(long revision, long previous, long timeMs);

  /** The bytes of the part of the record that can be long, such as a list. */
  default int extraBytes() {
    return 0;
  }

  /** Returns {@code change} with these {@link #extraBytes}. */
  static MetadataChange withExtraBytes(int bytes, MetadataChange change) {
    return new MetadataChange() {
      @Override
      public LogRecord at(long revision, long previous, long timeMs) {
        return change.at(revision, previous, timeMs);
      }

      @Override
      public int extraBytes() {
        return bytes;
      }
    };
  }
}
