package io.varve.log.codec;

import io.varve.log.LogRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a list of records for sending to another store. The encoding is the same as in a file of
 * the log.
 */
public final class RecordListCodec {
  private RecordListCodec() {}

  /** Bytes that {@link #write} takes. */
  public static int size(List<? extends LogRecord> records) {
    int size = 0;
    for (LogRecord logged : records) {
      size += BatchCodec.recordBytes(logged);
    }
    return size;
  }

  /** Writes records at the position of {@code target}. */
  public static void write(ByteBuffer target, List<? extends LogRecord> records) {
    for (LogRecord logged : records) {
      BatchCodec.write(target, logged);
    }
  }

  /**
   * The records that fill {@code bytes}. Throws {@code STORAGE_CORRUPTED} if these are not records.
   */
  public static List<LogRecord> read(ByteBuffer bytes) {
    BatchCodec.Records records = new BatchCodec.Records(bytes.slice());
    List<LogRecord> read = new ArrayList<>();
    while (records.hasNext()) {
      read.add(records.next());
    }
    return read;
  }
}
