package io.varve.evm.block;

import io.varve.evm.model.Address;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/**
 * The overrides of a block for a simulated call. A null field is not overridden.
 *
 * @param timestamp seconds since 1970
 * @param baseFee wei for a unit of gas
 * @param blobBaseFee wei for a unit of blob gas
 */
public record BlockOverride(
    @Nullable Long number,
    @Nullable Long timestamp,
    @Nullable Long gasLimit,
    @Nullable Address coinbase,
    @Nullable Word prevRandao,
    @Nullable BigInteger baseFee,
    @Nullable BigInteger blobBaseFee) {
  public static final BlockOverride NONE =
      new BlockOverride(null, null, null, null, null, null, null);
}
