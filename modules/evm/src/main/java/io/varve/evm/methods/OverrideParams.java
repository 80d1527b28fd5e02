package io.varve.evm.methods;

import io.varve.evm.block.BlockOverride;
import io.varve.evm.block.Overrides;
import io.varve.evm.block.StateOverride;
import io.varve.evm.model.Address;
import io.varve.evm.model.Fork;
import io.varve.evm.precompile.Precompiles;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.RpcException;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the overrides of a simulation. Unknown fields are refused, because ignoring a field would
 * give a wrong result.
 */
final class OverrideParams {
  private OverrideParams() {}

  /**
   * Reads the overrides of accounts and of the block; either may be absent.
   *
   * @param baseFee the base fee unless it is overridden; null for the base fee of the block
   */
  static Overrides read(Param accounts, Param block, Fork fork, @Nullable BigInteger baseFee) {
    return new Overrides(
        accounts.map(Param::address, OverrideParams::account),
        moves(accounts, fork),
        block(block, baseFee));
  }

  private static StateOverride account(Param param) {
    param.requireOnly("nonce", "balance", "code", "state", "stateDiff", "movePrecompileToAddress");
    Param all = param.get("state");
    Param some = param.get("stateDiff");
    if (!all.isAbsent() && !some.isAbsent()) {
      throw some.mustBe("left out if there is state");
    }
    return new StateOverride(
        param.get("nonce").orNull(Param::unsigned),
        param.get("balance").orNull(Param::amount),
        param.get("code").orNull(Param::data),
        !all.isAbsent(),
        (all.isAbsent() ? some : all).map(Param::word, Param::word));
  }

  private static Map<Address, Address> moves(Param accounts, Fork fork) {
    Map<Address, Address> moves = new HashMap<>();
    accounts
        .map(Param::address, account -> account.get("movePrecompileToAddress"))
        .forEach(
            (from, target) -> {
              if (!target.isAbsent()) {
                moves.put(from, move(from, target, moves, fork));
              }
            });
    return moves;
  }

  private static Address move(
      Address from, Param target, Map<Address, Address> earlier, Fork fork) {
    Address to = target.address();
    if (!Precompiles.of(fork).containsKey(from)) {
      throw new RpcException(RpcException.REFUSED, "account " + from + " is not a precompile");
    }
    if (to.equals(from)) {
      throw new RpcException(
          SimulationErrors.MOVED_TO_ITSELF, "A precompile cannot be moved to its own address.");
    }
    if (earlier.containsValue(to)) {
      throw new RpcException(
          SimulationErrors.MOVED_TO_ONE_ADDRESS, "Two precompiles are moved to " + to + ".");
    }
    return to;
  }

  /**
   * Reads the overrides of a block. Also accepts the names that older clients use for four fields.
   */
  private static BlockOverride block(Param param, @Nullable BigInteger baseFee) {
    param.requireOnly(
        "number",
        "time",
        "timestamp",
        "gasLimit",
        "feeRecipient",
        "coinbase",
        "prevRandao",
        "random",
        "baseFeePerGas",
        "baseFee",
        "blobBaseFee",
        "withdrawals");
    if (!param.get("withdrawals").list(Function.identity()).isEmpty()) {
      throw param.get("withdrawals").mustBe("empty: this chain has none");
    }
    BigInteger chosenFee = either(param, "baseFeePerGas", "baseFee").orNull(Param::amount);
    return new BlockOverride(
        param.get("number").orNull(Param::number),
        either(param, "time", "timestamp").orNull(Param::number),
        param.get("gasLimit").orNull(Param::number),
        either(param, "feeRecipient", "coinbase").orNull(Param::address),
        either(param, "prevRandao", "random").orNull(Param::word),
        chosenFee == null ? baseFee : chosenFee,
        param.get("blobBaseFee").orNull(Param::amount));
  }

  private static Param either(Param object, String name, String olderName) {
    return object.get(name).isAbsent() ? object.get(olderName) : object.get(name);
  }
}
