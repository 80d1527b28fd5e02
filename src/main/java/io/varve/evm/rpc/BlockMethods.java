package io.varve.evm.rpc;

import static io.varve.evm.rpc.JsonObject.quantity;
import static java.util.Objects.requireNonNull;

import io.varve.evm.Block;
import io.varve.evm.Chain;
import io.varve.evm.ChainView;
import io.varve.evm.Receipt;
import io.varve.evm.model.Word;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Looks up blocks, transactions and receipts. The result for an unknown one is null. */
final class BlockMethods {
  private final Chain chain;

  /** Makes the result of a call from the block that its first parameter names. */
  private interface OfBlock {
    @Nullable Object apply(ChainView view, Block block);
  }

  BlockMethods(Chain chain) {
    this.chain = chain;
  }

  List<RpcMethod> methods() {
    return List.of(
        new RpcMethod(
            "eth_blockNumber",
            MethodKind.LOOKUP,
            0,
            _ -> quantity(chain.read(ChainView::head).number())),
        new RpcMethod(
            "eth_getBlockByNumber", MethodKind.SCAN, 2, p -> block(byNumber(p), p.at(1).flag())),
        new RpcMethod(
            "eth_getBlockByHash", MethodKind.SCAN, 2, p -> block(byHash(p), p.at(1).flag())),
        new RpcMethod(
            "eth_getBlockReceipts", MethodKind.SCAN, 1, p -> receipts(BlockId.of(p.at(0)))),
        new RpcMethod(
            "eth_getBlockTransactionCountByNumber", MethodKind.LOOKUP, 1, p -> count(byNumber(p))),
        new RpcMethod(
            "eth_getBlockTransactionCountByHash", MethodKind.LOOKUP, 1, p -> count(byHash(p))),
        new RpcMethod(
            "eth_getUncleCountByBlockNumber", MethodKind.LOOKUP, 1, p -> uncles(byNumber(p))),
        new RpcMethod("eth_getUncleCountByBlockHash", MethodKind.LOOKUP, 1, p -> uncles(byHash(p))),
        new RpcMethod(
            "eth_getTransactionByBlockNumberAndIndex",
            MethodKind.LOOKUP,
            2,
            p -> transactionAt(byNumber(p), p.at(1).number())),
        new RpcMethod(
            "eth_getTransactionByBlockHashAndIndex",
            MethodKind.LOOKUP,
            2,
            p -> transactionAt(byHash(p), p.at(1).number())),
        new RpcMethod(
            "eth_getTransactionByHash", MethodKind.LOOKUP, 1, p -> transaction(p.at(0).hash())),
        new RpcMethod(
            "eth_getTransactionReceipt", MethodKind.LOOKUP, 1, p -> receipt(p.at(0).hash())));
  }

  private static BlockId byNumber(Params params) {
    return BlockId.ofNumber(params.at(0));
  }

  private static BlockId byHash(Params params) {
    return new BlockId.ByHash(params.at(0).hash());
  }

  private @Nullable Object read(BlockId id, OfBlock result) {
    return chain
        .read(view -> Optional.ofNullable(id.find(view)).map(block -> result.apply(view, block)))
        .orElse(null);
  }

  private @Nullable Object block(BlockId id, boolean isFull) {
    return read(
        id,
        (view, block) ->
            ChainJson.block(
                block,
                isFull
                    ? view.receipts(block).stream().map(each -> ChainJson.transaction(block, each))
                    : block.transactions().stream()));
  }

  private @Nullable Object receipts(BlockId id) {
    return read(
        id,
        (view, block) -> view.receipts(block).stream().map(each -> ChainJson.receipt(block, each)));
  }

  private @Nullable Object count(BlockId id) {
    return read(id, (_, block) -> quantity(block.transactions().size()));
  }

  private @Nullable Object uncles(BlockId id) {
    return read(id, (_, _) -> quantity(0));
  }

  private @Nullable Object transactionAt(BlockId id, long index) {
    return read(
        id,
        (view, block) -> {
          Receipt receipt =
              index < block.transactions().size() ? view.receipt(block, (int) index) : null;
          return receipt == null ? null : ChainJson.transaction(block, receipt);
        });
  }

  private @Nullable JsonObject transaction(Word hash) {
    return chain
        .read(
            view ->
                mined(view, hash, ChainJson::transaction)
                    .or(() -> Optional.ofNullable(view.pending(hash)).map(ChainJson::pending)))
        .orElse(null);
  }

  private @Nullable JsonObject receipt(Word hash) {
    return chain.read(view -> mined(view, hash, ChainJson::receipt)).orElse(null);
  }

  private static Optional<JsonObject> mined(
      ChainView view, Word hash, BiFunction<Block, Receipt, JsonObject> form) {
    return Optional.ofNullable(view.receipt(hash))
        .map(receipt -> form.apply(requireNonNull(view.block(receipt.blockNumber())), receipt));
  }
}
