package io.varve.evm.methods;

import io.varve.evm.Block;
import io.varve.evm.Chain;
import io.varve.evm.ChainException;
import io.varve.evm.ChainView;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.RpcMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Follows the new blocks of a chain, their logs, or its new transactions. Thread-safe. */
final class PollingFilter {
  /*
   * A filter holds no events, only its position. A number is not enough for that, because
   * evm_revert and a restore use numbers again. Revisions are never used again, and they rise
   * along the chain. So the new blocks are exactly those above the revision of the position.
   */

  /** The maximum number of blocks in one response. The next poll continues after these blocks. */
  private static final int MAX_BLOCKS = 1_000;

  /**
   * A response with transactions ends after the block at which it reaches this number of
   * transactions, or the limit on gas.
   */
  private static final int MAX_TRANSACTIONS = 10_000;

  private static final long MAX_GAS = 100_000_000;

  private final Events events;
  private final AtomicReference<Position> position;

  /** The kind of events that a filter reports. */
  sealed interface Events {
    /** New blocks, as hashes or as headers. */
    record Blocks(boolean isFull) implements Events {}

    record Logs(LogQuery query) implements Events {}

    /**
     * Transactions as they are accepted, whether they enter the mempool or go straight into a
     * block.
     */
    record Transactions(boolean isFull) implements Events {}
  }

  /**
   * The point up to which a filter has reported events.
   *
   * @param number the last block
   * @param revision the revision of that block
   * @param mempoolRevision a revision at which all transactions of the mempool were reported
   */
  private record Position(long number, long revision, long mempoolRevision) {}

  private record Changes(Stream<?> items, Block last) {}

  /** Creates a filter that reports only events after the state that {@code view} shows. */
  PollingFilter(Events events, ChainView view) {
    this.events = events;
    Block head = view.head();
    this.position =
        new AtomicReference<>(new Position(head.number(), head.revision(), view.revision()));
  }

  Events events() {
    return events;
  }

  /**
   * Returns the changes since the last poll. If polls are concurrent, only one poll gets each
   * change.
   */
  RpcMethod.Consumed poll(Chain chain) {
    Position before = Objects.requireNonNull(position.get());
    return chain.read(
        view -> {
          Changes changes = changes(view, before);
          Block last = changes.last();
          boolean hasMore = last.number() < view.headNumber();
          var after =
              new Position(
                  last.number(),
                  last.revision(),
                  hasMore ? before.mempoolRevision() : view.revision());
          return position.compareAndSet(before, after)
              ? new RpcMethod.Consumed(changes.items(), hasMore, () -> position.set(before))
              : new RpcMethod.Consumed(Stream.empty(), false, () -> {});
        });
  }

  /** Returns the number of the first block that was made after a position. */
  private static long firstAfter(Position position, ChainView view) {
    long known = Math.min(position.number(), view.headNumber());
    return block(view, known).revision() <= position.revision()
        ? known + 1
        : view.firstBlock(block -> block.revision() > position.revision()).number();
  }

  private Changes changes(ChainView view, Position before) {
    long first = firstAfter(before, view);
    long last = Math.min(view.headNumber(), first + MAX_BLOCKS - 1);
    return switch (events) {
      case Events.Logs(LogQuery query) -> logs(query, view, first, view.headNumber());
      case Events.Transactions(boolean isFull) ->
          transactions(view, first, last, before.mempoolRevision(), isFull);
      case Events.Blocks(boolean isFull) -> {
        List<Object> blocks =
            LongStream.rangeClosed(first, last)
                .mapToObj(number -> block(view, number))
                .<Object>map(block -> isFull ? ChainJson.header(block) : block.hash())
                .toList();
        yield new Changes(blocks.stream(), block(view, last));
      }
    };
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

  private static Changes transactions(
      ChainView view, long first, long last, long mempoolRevision, boolean isFull) {
    List<SignedTransaction> found = new ArrayList<>();
    long next = first;
    for (long gas = 0; next <= last && found.size() < MAX_TRANSACTIONS && gas < MAX_GAS; next++) {
      Block block = block(view, next);
      view.receipts(block).forEach(receipt -> found.add(receipt.transaction()));
      gas += block.header().gasUsed();
    }
    if (view.hasMempoolChangedAfter(mempoolRevision)) {
      found.addAll(next > view.headNumber() ? view.pending() : List.of());
      Set<Word> reported = view.pendingAt(mempoolRevision);
      found.removeIf(signed -> reported.contains(signed.hash()));
    }
    return new Changes(
        found.stream().map(signed -> isFull ? ChainJson.pending(signed) : signed.hash()),
        block(view, next - 1));
  }

  private static Block block(ChainView view, long number) {
    return Objects.requireNonNull(view.block(number));
  }
}
