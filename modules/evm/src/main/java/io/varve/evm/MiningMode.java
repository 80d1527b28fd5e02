package io.varve.evm;

import io.varve.evm.model.Rlp;
import java.time.Duration;
import java.util.List;

/**
 * Determines when a chain builds blocks. If automine is off and there is no interval, only {@link
 * DevControls#mine} builds blocks.
 *
 * @param automine whether each transaction gets a block at once
 * @param interval the time between blocks, or zero
 * @param minesEmptyBlocks whether an interval without transactions produces an empty block
 */
public record MiningMode(boolean automine, Duration interval, boolean minesEmptyBlocks) {
  static final MiningMode AUTOMINE = new MiningMode(true, Duration.ZERO, false);

  /** Returns the mode that the settings define, which applies until a dev control changes it. */
  static MiningMode of(ChainSettings settings) {
    Duration interval = settings.blocks().interval();
    return new MiningMode(interval.isZero(), interval, false);
  }

  /**
   * Returns a mode that builds a block at each interval, even an empty block. With an interval of
   * zero, blocks are built only on request.
   */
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
