package io.varve.evm;

import static io.varve.evm.ChainException.Kind.LIMIT;
import static io.varve.evm.ChainException.Kind.MISSING_STATE;
import static io.varve.evm.ChainException.Kind.REFUSED;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.evm.model.Word;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Moves the time of a dev chain, and takes back its blocks. Each change is durable on return.
 * Thread-safe.
 */
public final class DevControls {
  /** The last second of the year 9999. */
  private static final long MAX_TIMESTAMP = 253_402_300_799L;

  private static final int MAX_SNAPSHOTS = 10_000;
  private static final long MAX_REVERT_BYTES = 30 << 20;

  /** What a key counts toward {@link #MAX_REVERT_BYTES}, beside its bytes. */
  private static final int KEY_OVERHEAD_BYTES = 64;

  private static final ScanOptions PAGE = new ScanOptions(1000, 1 << 20, false, true);

  private final Sequencer sequencer;
  private final int blockSize;

  @GuardedBy("this")
  private final NavigableMap<Long, Mark> snapshots = new TreeMap<>();

  @GuardedBy("this")
  private long lastId;

  private record Mark(Revision revision, Word head) {}

  /** Ids begin at the time of the start, so that an id from before a restart is unknown. */
  DevControls(Sequencer sequencer, int blockSize, long startMs) {
    this.sequencer = sequencer;
    this.blockSize = blockSize;
    this.lastId = startMs * 1000;
  }

  /**
   * Builds a block, even an empty one, at {@code timestamp} in seconds or else now. Throws REFUSED
   * for a time before the head.
   */
  public void mine(@Nullable Long timestamp) {
    new MiningRequest(blockSize, true, builder -> setTime(builder, timestamp)).mine(sequencer);
  }

  private static void setTime(BlockBuilder builder, @Nullable Long timestamp) {
    if (timestamp != null) {
      requireBetween(
          "timestamp", timestamp, builder.chain().chainHead().timestamp(), MAX_TIMESTAMP);
      builder.setTime(timestamp, timestamp - builder.chain().clockSeconds());
    }
  }

  /**
   * Moves the time of later blocks, and returns how many seconds it is ahead of the clock. Throws
   * REFUSED.
   */
  public long increaseTime(long seconds) {
    return sequencer
        .write(
            builder -> {
              long now = builder.chain().now();
              requireBetween("number of seconds", seconds, 0, MAX_TIMESTAMP - now);
              long offsetSeconds = builder.chain().chainHead().offsetSeconds() + seconds;
              builder.setTime(now + seconds, offsetSeconds);
              return offsetSeconds;
            })
        .await();
  }

  private static void requireBetween(String name, long value, long least, long most) {
    if (value < least || value > most) {
      throw REFUSED.because("The %s must be between %d and %d, not %d.", name, least, most, value);
    }
  }

  /** Returns an id for {@link #revert}. The newest 10,000 ids are known, until a restart. */
  public synchronized long snapshot() {
    Mark mark =
        sequencer
            .write(
                builder ->
                    new Mark(
                        builder.update().view().readRevision(), builder.chain().chainHead().hash()))
            .await();
    snapshots.put(++lastId, mark);
    if (snapshots.size() > MAX_SNAPSHOTS) {
      snapshots.pollFirstEntry();
    }
    return lastId;
  }

  /**
   * Gives all keys of the chain the values of a snapshot, in one new commit. Forgets this snapshot
   * and the later ones. Returns false if the id is unknown. Throws MISSING_STATE, and LIMIT if too
   * much has changed.
   */
  public synchronized boolean revert(long id) {
    Mark mark = snapshots.get(id);
    if (mark == null) {
      return false;
    }
    sequencer.write(builder -> returnTo(mark, builder)).await();
    snapshots.tailMap(id).clear();
    return true;
  }

  private static long returnTo(Mark mark, BlockBuilder builder) {
    try {
      return builder
          .chain()
          .at(mark.revision().value(), mark.head(), past -> restore(past.storage(), builder));
    } catch (ChainException e) {
      if (e.kind() != MISSING_STATE) {
        throw e;
      }
      throw MISSING_STATE.because(
          "missing state: the store no longer has the history since the snapshot. To keep snapshots"
              + " longer, raise varve.prune.keep-age.");
    }
  }

  /** Writes the past value of each key that has changed since, and returns their bytes. */
  private static long restore(ChainStorage past, BlockBuilder builder) {
    long bytes = 0;
    for (KeyRange rest = past.keys().all(); rest != null; ) {
      ChangePage page = builder.update().changes(rest, past.view().readRevision(), PAGE);
      for (Change change : page.changes()) {
        byte[] value = past.get(change.key());
        if (value != null || change.value() != null) {
          builder.writes().set(change.key(), value);
          bytes += KEY_OVERHEAD_BYTES + change.key().length() + (value == null ? 0 : value.length);
        }
        if (bytes > MAX_REVERT_BYTES) {
          throw LIMIT.because(
              "More than %d bytes have changed since the snapshot, too many for one commit.",
              MAX_REVERT_BYTES);
        }
      }
      rest = page.rest();
    }
    return bytes;
  }
}
