package io.varve.log.codec;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.model.history.Provenance;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Short ways to write commits in tests. */
@NullMarked
public final class TestCommits {
  private TestCommits() {}

  public static Write put(String key, String value) {
    return new Write(Key.of(key), Value.of(value));
  }

  public static Write delete(String key) {
    return new Write(Key.of(key), null);
  }

  /** A commit that follows the revision just below it, made at ten times its revision in ms. */
  public static Commit commit(long revision, Write... writes) {
    return commitAt(revision, revision * 10, writes);
  }

  public static Commit commitAt(long revision, long timeMs, Write... writes) {
    return new Commit(
        revision,
        revision - 1,
        timeMs,
        new Provenance("t" + revision, null, null),
        List.of(writes));
  }

  /** Returns the bytes of a record, without its revision. */
  static byte[] encode(LogRecord logged) {
    ByteBuffer record = ByteBuffer.allocate(LogRecordCodec.size(logged));
    LogRecordCodec.write(record, logged);
    return record.array();
  }
}
