package io.varve.evm.methods;

import io.varve.evm.Block;
import io.varve.evm.Chain;
import io.varve.evm.ChainView;
import io.varve.evm.HistoricalState;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.RpcException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Names a block by a tag, a number, a hash, or an object of EIP-1898. */
sealed interface BlockId {
  /** The head of the chain. Every block is final, so "safe" and "finalized" also mean the head. */
  enum Tag implements BlockId {
    LATEST,
    /**
     * The block that would result from mining the waiting transactions. In methods that accept only
     * stored blocks, this tag means the head.
     */
    PENDING
  }

  record ByNumber(long number) implements BlockId {}

  record ByHash(Word hash) implements BlockId {}

  /** Reads a parameter. An absent parameter means the head. */
  static BlockId of(Param param) {
    if (param.isAbsent()) {
      return Tag.LATEST;
    }
    if (!param.json().isObject()) {
      return param.isHash() ? new ByHash(param.hash()) : ofNumber(param);
    }
    Param hash = param.get("blockHash");
    Param number = param.get("blockNumber");
    if (hash.isAbsent() == number.isAbsent()) {
      throw param.mustBe("an object with either blockHash or blockNumber");
    }
    return hash.isAbsent() ? ofNumber(number) : new ByHash(hash.hash());
  }

  /** Reads a tag or a number. */
  static BlockId ofNumber(Param param) {
    return switch (param.json().isString() ? param.text() : "") {
      case "latest", "safe", "finalized" -> Tag.LATEST;
      case "pending" -> Tag.PENDING;
      case "earliest" -> new ByNumber(0);
      default -> new ByNumber(param.number());
    };
  }

  default @Nullable Block find(ChainView view) {
    return switch (this) {
      case Tag _ -> view.head();
      case ByNumber(long number) -> view.block(number);
      case ByHash(Word hash) -> view.block(hash);
    };
  }

  default Block require(ChainView view) {
    Block block = find(view);
    if (block == null) {
      throw notFound(view);
    }
    return block;
  }

  static RpcException notFound(ChainView view) {
    return new RpcException(
        RpcException.NOT_FOUND, "block not found: the newest block is " + view.headNumber());
  }

  /** Applies {@code work} to the state after this block. */
  default <T> T read(Chain chain, Function<HistoricalState, T> work) {
    return chain.read(
        view -> this == Tag.PENDING ? view.pendingState(work) : view.state(require(view), work));
  }
}
