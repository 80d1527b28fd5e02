package io.varve.evm;

import io.varve.evm.model.Rlp;
import java.time.Duration;
import java.util.List;

/**
 * When a chain makes blocks. If it neither mines at once nor has an interval, only {@link
 * DevControls#mine} does.
 *
 * @param automine whether each transaction gets a block at once
 * @param interval the time between blocks, or zero
 * @param minesEmptyBlocks whether an interval without transactions has a block too
 */
public record MiningMode(boolean automine, Duration interval, boolean minesEmptyBlocks) {
  static final MiningMode AUTOMINE = new MiningMode(true, Duration.ZERO, false);

  /** Returns the mode of a chain whose controls were not used. */
  static MiningMode of(ChainSettings settings) {
    Duration interval = settings.blocks().interval();
    return new MiningMode(interval.isZero(), interval, false);
  }

  /** Returns blocks at an interval, even empty ones; with zero, only on request. */
  static MiningMode every(Duration interval) {
    return new MiningMode(false, interval, !interval.isZero());
  }

  byte[] encoded() {
    return Rlp.list(
        Rlp.number(automine ? 1 : 0),
        Rlp.number(interval.toMillis()),
        Rlp.number(minesEmptyBlocks ? 1 : 0));
  }

  static MiningMode decode(Rlp item) {
    List<Rlp> fields = item.items();
    return new MiningMode(
        fields.get(0).asLong() == 1,
        Duration.ofMillis(fields.get(1).asLong()),
        fields.get(2).asLong() == 1);
  }
}
