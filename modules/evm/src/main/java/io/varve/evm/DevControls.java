package io.varve.evm;

import io.varve.evm.block.StateOverride;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Word;
import io.varve.model.api.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The controls of a dev chain, which change its state, blocks and time, and impersonate accounts.
 * Every change is written to the store, and is durable when the method returns. Thread-safe.
 */
public final class DevControls {
  /** The maximum number of blocks in one call of {@link #mine}. Each block is a commit. */
  public static final int MAX_BLOCKS = 100_000;

  /** The last second of the year 9999. */
  private static final long MAX_TIMESTAMP = 253_402_300_799L;

  /** How many blocks share one sync of the commit log. */
  private static final int BLOCKS_IN_FLIGHT = 128;

  private static final byte[] PRESENT = {};

  private final Sequencer sequencer;
  private final Miner miner;
  private final int blockSize;

  DevControls(Sequencer sequencer, Miner miner, int blockSize) {
    this.sequencer = sequencer;
    this.miner = miner;
    this.blockSize = blockSize;
  }

  /**
   * Builds a block, even if it is empty. Its time is {@code timestamp} in seconds, or the current
   * time if that is null.
   */
  public void mine(@Nullable Long timestamp) {
    mine(1, timestamp, 0);
  }

  /**
   * Builds blocks, even if they are empty. Throws REFUSED if the timestamp is before the head. Also
   * throws REFUSED if the store fails after some blocks, with the number of mined blocks in the
   * message.
   *
   * @param timestamp the time of the first block in seconds; null for now
   * @param intervalSeconds the time from each block to the next block; 0 to follow the clock
   */
  public void mine(long blocks, @Nullable Long timestamp, long intervalSeconds) {
    requireBetween("number of blocks", blocks, 0, MAX_BLOCKS);
    List<Sequencer.Ordered<Boolean>> inFlight = new ArrayList<>();
    for (int i = 0; i < blocks; i++) {
      long blocksLeft = blocks - i - 1;
      boolean isFirst = i == 0;
      Predicate<BlockBuilder> prepare =
          builder -> {
            long previous = builder.chain().chainHead().timestamp();
            Long wanted = intervalSeconds == 0 ? null : Long.valueOf(previous + intervalSeconds);
            setTimestamp(builder, isFirst ? timestamp : wanted, blocksLeft, intervalSeconds);
            return true;
          };
      try {
        inFlight.add(new MiningRequest(blockSize, true, prepare).mine(sequencer));
      } catch (StoreException e) {
        throw isFirst || e.context().containsKey("outcome") ? e : stoppedAfter(i, inFlight, e);
      }
      if (inFlight.size() == BLOCKS_IN_FLIGHT || blocksLeft == 0) {
        inFlight.forEach(Sequencer.Ordered::await);
        inFlight.clear();
      }
    }
  }

  private static void setTimestamp(
      BlockBuilder builder, @Nullable Long timestamp, long blocksLeft, long intervalSeconds) {
    if (timestamp != null) {
      requireNotPast(builder, timestamp);
      builder.setTimestamp(timestamp);
    }
    if (blocksLeft > 0) {
      long most = Math.max(0, MAX_TIMESTAMP - builder.timestamp()) / blocksLeft;
      requireBetween("interval", intervalSeconds, 0, most);
    }
  }

  private static ChainException stoppedAfter(
      int blocks, List<Sequencer.Ordered<Boolean>> inFlight, StoreException cause) {
    inFlight.forEach(Sequencer.Ordered::await);
    return ChainException.Kind.REFUSED.because(
        "Only %d of the blocks were mined: %s", blocks, cause.detail());
  }

  /**
   * Turns automine on or off. With automine, each transaction is mined at once, beginning with the
   * transactions that are waiting. Turning automine on ends mining at an interval.
   */
  public void setAutomine(boolean automine) {
    MiningMode manual = MiningMode.every(Duration.ZERO);
    setMode(before -> automine ? MiningMode.AUTOMINE : before.automine() ? manual : before);
    var waiting =
        new MiningRequest(blockSize, false, builder -> builder.chain().miningMode().automine());
    while (automine && waiting.mine(sequencer).await()) {}
  }

  /**
   * Turns automine off, and mines a block after each interval, even if the block is empty. With an
   * interval of zero, no blocks are mined automatically.
   */
  public void setMiningInterval(Duration interval) {
    setMode(_ -> MiningMode.every(interval));
  }

  private void setMode(UnaryOperator<MiningMode> change) {
    write(
        builder -> {
          ChainView chain = builder.chain();
          builder
              .writes()
              .set(chain.storage().keys().miningMode(), change.apply(chain.miningMode()).encoded());
        });
    miner.onModeChanged();
  }

  /**
   * Advances the time of later blocks, and returns how many seconds the chain's time is ahead of
   * the clock. Throws REFUSED.
   */
  public long increaseTime(long seconds) {
    return sequencer
        .write(
            builder -> {
              ChainView chain = builder.chain();
              requireBetween("number of seconds", seconds, 0, MAX_TIMESTAMP - chain.now());
              builder.setClock(chain.chainHead(), chain.now() + seconds);
              return chain.now() + seconds - chain.clockSeconds();
            })
        .await();
  }

  /**
   * Sets the chain's time, which keeps running from that value, and returns by how many seconds the
   * time has moved. Throws REFUSED for a time before the head.
   */
  public long setTime(long timestamp) {
    return sequencer
        .write(
            builder -> {
              requireNotPast(builder, timestamp);
              builder.setClock(builder.chain().chainHead(), timestamp);
              return timestamp - builder.chain().now();
            })
        .await();
  }

  /**
   * Overrides a field of later blocks, or removes the override if {@code value} is null. Returns
   * whether the field was overridden before. Throws REFUSED for a time before the head.
   */
  public boolean override(NextBlockSettings.Field field, @Nullable Word value) {
    return sequencer
        .write(
            builder -> {
              if (value != null && field == NextBlockSettings.Field.TIMESTAMP) {
                requireNotPast(builder, value.u0());
              }
              NextBlockSettings before = builder.chain().nextBlockSettings();
              builder.setNextBlockSettings(before.with(field, value));
              return before.get(field).isPresent();
            })
        .await();
  }

  private static void requireNotPast(BlockBuilder builder, long timestamp) {
    requireBetween("timestamp", timestamp, builder.chain().chainHead().timestamp(), MAX_TIMESTAMP);
  }

  private static void requireBetween(String name, long value, long least, long most) {
    if (value < least || value > most) {
      throw ChainException.Kind.REFUSED.because(
          "The %s must be between %d and %d, not %d.", name, least, most, value);
    }
  }

  /**
   * Changes an account without building a block. The change becomes part of the state after the
   * newest block, but the state root of that block is not updated.
   *
   * @param change receives the current account
   */
  public void changeAccount(Address address, Function<Account, StateOverride> change) {
    write(
        builder -> builder.changeAccount(address, change.apply(builder.chain().account(address))));
  }

  /**
   * Starts or stops accepting transactions from {@code account} without its private key. Null
   * stands for all accounts.
   */
  public void impersonate(@Nullable Address account, boolean isOn) {
    write(
        builder ->
            builder
                .writes()
                .set(
                    builder.chain().storage().keys().impersonated(account), isOn ? PRESENT : null));
  }

  /** Removes the matching transactions from the mempool, and returns whether any matched. */
  public boolean drop(Predicate<SignedTransaction> which) {
    return sequencer.write(builder -> builder.drop(which)).await();
  }

  /** Takes a snapshot of the chain, and returns its id for {@link #revert}. */
  public long snapshot() {
    return sequencer.write(DevSnapshot::take).await();
  }

  /**
   * Restores the blocks, the state, the mempool and the time of a snapshot, in one new commit. The
   * mining mode and the impersonated accounts are not changed. This snapshot and all later
   * snapshots are discarded. Returns false if the id is unknown. Throws MISSING_STATE, and throws
   * LIMIT if too much data has changed.
   */
  public boolean revert(long id) {
    return sequencer.write(builder -> DevSnapshot.revert(builder, id)).await();
  }

  /**
   * Deletes the chain, including all settings made through its controls, and writes a new block 0.
   */
  public void reset() {
    write(builder -> builder.writes().deleteAll(builder.chain().settings().prefix()));
    write(_ -> {});
    miner.onModeChanged();
  }

  private void write(Consumer<BlockBuilder> work) {
    sequencer
        .write(
            builder -> {
              work.accept(builder);
              return true;
            })
        .await();
  }
}
