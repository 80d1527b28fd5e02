package io.varve.evm.rpc;

import static java.util.Objects.requireNonNull;

import io.varve.evm.Block;
import io.varve.evm.Chain;
import io.varve.evm.ChainException;
import io.varve.evm.ChainView;
import io.varve.evm.model.Word;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Follows the new blocks of a chain, or their logs. Thread-safe. */
final class PollingFilter {
  /*
   * A filter holds no events, only its position. A number is not enough for that, because
   * evm_revert and a restore use numbers again. Revisions are never used again, and they rise
   * along the chain. So the new blocks are exactly those above the revision of the position.
   */

  /** Hashes in one response. The next poll continues after them. */
  private static final int MAX_HASHES = 10_000;

  private final @Nullable LogQuery query;
  private final AtomicReference<Position> position;

  /** The last block that was reported. */
  private record Position(long number, long revision) {
    static Position of(Block block) {
      return new Position(block.number(), block.revision());
    }
  }

  private record Changes(Stream<?> items, Block last) {}

  /** Begins after {@code head}. Without a query, the filter reports the hashes of blocks. */
  PollingFilter(@Nullable LogQuery query, Block head) {
    this.query = query;
    this.position = new AtomicReference<>(Position.of(head));
  }

  @Nullable LogQuery query() {
    return query;
  }

  /** Returns the changes since the last poll. Of concurrent polls, one gets them. */
  Object poll(Chain chain) {
    Position before = requireNonNull(position.get());
    Changes changes = chain.read(view -> changes(view, firstAfter(before, view)));
    Position after = Position.of(changes.last());
    return position.compareAndSet(before, after)
        ? new RpcMethod.Consumed(changes.items(), () -> position.set(before))
        : List.of();
  }

  /** Returns the number of the first block that was made after a position, by binary search. */
  private static long firstAfter(Position position, ChainView view) {
    long high = Math.min(position.number(), view.head().number());
    if (block(view, high).revision() <= position.revision()) {
      return high + 1;
    }
    long low = 0;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (block(view, middle).revision() <= position.revision()) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private Changes changes(ChainView view, long first) {
    long head = view.head().number();
    if (query != null) {
      return logs(query, view, first, head);
    }
    long last = Math.min(head, first + MAX_HASHES - 1);
    List<Word> hashes =
        LongStream.rangeClosed(first, last).mapToObj(number -> block(view, number).hash()).toList();
    return new Changes(hashes.stream(), block(view, last));
  }

  /**
   * Reads fewer blocks if their logs exceed a limit, so that a filter that is behind catches up.
   */
  private static Changes logs(LogQuery query, ChainView view, long first, long last) {
    try {
      return new Changes(
          query.within(view, first, last).stream().map(ChainJson::log), block(view, last));
    } catch (ChainException e) {
      if (e.kind() != ChainException.Kind.LIMIT || last <= first) {
        throw e;
      }
      return logs(query, view, first, first + (last - first) / 8);
    }
  }

  private static Block block(ChainView view, long number) {
    return requireNonNull(view.block(number));
  }
}
