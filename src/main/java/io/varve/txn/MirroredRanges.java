package io.varve.txn;

import io.varve.log.WriteSet;
import io.varve.model.CommittedIdempotencyRecord;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.MirrorErrors;
import io.varve.model.MirroredRange;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The ranges that belong to mirrors. Every commit checks them. A change is a commit of its own, so
 * every later commit sees it. Thread-safe.
 *
 * <p>Kept as one outcome: for each range the length of the name, 4 bytes; the name, UTF-8; the
 * length of the prefix, 4 bytes; the prefix; and likewise the prefix in the source.
 */
final class MirroredRanges {
  private static final IdempotencyId ID = IdempotencyId.of("varve", "mirrored ranges");
  private static final Duration FOR_EVER = Duration.ofMillis(Long.MAX_VALUE);

  private volatile List<MirroredRange> all;

  private final MvccStore store;

  MirroredRanges(MvccStore store) {
    this.store = store;
    this.all = read();
  }

  private List<MirroredRange> read() {
    CommittedIdempotencyRecord kept = store.idempotency().find(ID);
    return kept == null ? List.of() : decode(ByteBuffer.wrap(kept.record().content()));
  }

  private static List<MirroredRange> decode(ByteBuffer content) {
    List<MirroredRange> ranges = new ArrayList<>();
    while (content.hasRemaining()) {
      String name = new String(next(content), StandardCharsets.UTF_8);
      ranges.add(new MirroredRange(name, Key.wrap(next(content)), Key.wrap(next(content))));
    }
    return List.copyOf(ranges);
  }

  private static byte[] next(ByteBuffer content) {
    byte[] bytes = new byte[content.getInt()];
    content.get(bytes);
    return bytes;
  }

  /** Returns the record that stores {@code ranges}. */
  static IdempotencyRecord record(List<MirroredRange> ranges) {
    List<byte[]> parts = new ArrayList<>();
    for (MirroredRange range : ranges) {
      parts.add(range.mirror().getBytes(StandardCharsets.UTF_8));
      parts.add(range.prefix().array());
      parts.add(range.source().array());
    }
    int bytes = parts.stream().mapToInt(part -> Integer.BYTES + part.length).sum();
    ByteBuffer content = ByteBuffer.allocate(bytes);
    parts.forEach(part -> content.putInt(part.length).put(part));
    return IdempotencyRecord.of(ID, FOR_EVER, content.array());
  }

  /** The ranges now. A store that follows a leader learns of changes from its commits. */
  List<MirroredRange> all() {
    return store.state() == StoreState.FOLLOWING ? read() : all;
  }

  /** Takes over what the leader before this store had committed. */
  void reload() {
    all = read();
  }

  /** Replaces the ranges. Called under the commit lock, just before the commit that stores them. */
  void set(List<MirroredRange> ranges) {
    all = List.copyOf(ranges);
  }

  /**
   * Throws RANGE_IS_MIRRORED if a change touches the range of a mirror other than {@code owner}.
   * Exact only under the commit lock.
   */
  void requireFree(WriteSet changes, @Nullable String owner) {
    for (MirroredRange range : all) {
      if (!range.mirror().equals(owner) && changes.touches(range.prefix())) {
        throw MirrorErrors.mirrored(range);
      }
    }
  }
}
