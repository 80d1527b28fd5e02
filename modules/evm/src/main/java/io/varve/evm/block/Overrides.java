package io.varve.evm.block;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.model.Address;
import io.varve.evm.precompile.Precompile;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The changes that a simulation applies before it runs.
 *
 * @param movedPrecompiles maps the usual address of a precompile to its new address
 */
public record Overrides(
    Map<Address, StateOverride> accounts,
    Map<Address, Address> movedPrecompiles,
    BlockOverride block) {
  public static final Overrides NONE = new Overrides(Map.of(), Map.of(), BlockOverride.NONE);

  /** Changes the accounts. */
  public void applyTo(StateOverlay state) {
    accounts.forEach((address, override) -> override.applyTo(state, address));
  }

  /** Returns the changed block. An address whose code is overridden is no longer a precompile. */
  public BlockContext applyTo(BlockContext context) {
    return new BlockContext(
        context.fork(),
        context.chainId(),
        Objects.requireNonNullElse(block.number(), context.number()),
        Objects.requireNonNullElse(block.timestamp(), context.timestamp()),
        Objects.requireNonNullElse(block.coinbase(), context.coinbase()),
        Objects.requireNonNullElse(block.gasLimit(), context.gasLimit()),
        Objects.requireNonNullElse(block.baseFee(), context.baseFee()),
        Objects.requireNonNullElse(block.prevRandao(), context.prevRandao()),
        context.excessBlobGas(),
        context.blockHashes(),
        Objects.requireNonNullElse(block.blobBaseFee(), context.blobBaseFee()),
        precompiles(context.precompiles()));
  }

  private Map<Address, Precompile> precompiles(Map<Address, Precompile> usual) {
    if (accounts.isEmpty() && movedPrecompiles.isEmpty()) {
      return usual;
    }
    Map<Address, Precompile> changed = new HashMap<>();
    Map<Address, Precompile> moved = new HashMap<>();
    usual.forEach(
        (address, precompile) -> {
          Address target = movedPrecompiles.get(address);
          StateOverride override = accounts.get(address);
          if (target != null) {
            moved.put(target, precompile);
          } else if (override == null || override.code() == null) {
            changed.put(address, precompile);
          }
        });
    changed.putAll(moved);
    return changed;
  }
}
