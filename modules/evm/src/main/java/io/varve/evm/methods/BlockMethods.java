package io.varve.evm.methods;

import static io.varve.evm.rpc.JsonObject.quantity;
import static java.util.Objects.requireNonNull;

import io.varve.evm.Block;
import io.varve.evm.Chain;
import io.varve.evm.ChainView;
import io.varve.evm.block.Receipt;
import io.varve.evm.model.Data;
import io.varve.evm.model.Log;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcMethod;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Looks up blocks, transactions and receipts. The result is null if the object is unknown. */
final class BlockMethods {
  private final Chain chain;

  /** Makes the result of a call from the block that its first parameter names. */
  private interface OfBlock {
    /** Computes the result. {@code receipts} returns the receipt at an index of the block. */
    @Nullable Object apply(Block block, IntFunction<Receipt> receipts);
  }

  BlockMethods(Chain chain) {
    this.chain = chain;
  }

  List<RpcMethod> methods() {
    return Stream.concat(inJson().stream(), inRlp().stream()).toList();
  }

  private List<RpcMethod> inRlp() {
    return List.of(
        new RpcMethod(
            "debug_getRawHeader",
            MethodKind.LOOKUP,
            1,
            p -> raw(p, (block, _) -> Data.wrap(block.header().encoded()))),
        new RpcMethod(
            "debug_getRawBlock",
            MethodKind.SCAN,
            1,
            p ->
                raw(
                    p,
                    (block, each) ->
                        Data.wrap(Block.rlp(block.header().encoded(), all(block, each))))),
        new RpcMethod(
            "debug_getRawReceipts",
            MethodKind.SCAN,
            1,
            p -> raw(p, (block, each) -> all(block, each).stream().map(BlockMethods::rawReceipt))),
        new RpcMethod("debug_getRawTransaction", MethodKind.LOOKUP, 1, this::rawTransaction),
        new RpcMethod("eth_getRawTransactionByHash", MethodKind.LOOKUP, 1, this::rawTransaction));
  }

  private List<RpcMethod> inJson() {
    return List.of(
        new RpcMethod(
            "eth_blockNumber",
            MethodKind.LOOKUP,
            0,
            _ -> quantity(chain.read(ChainView::headNumber))),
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
    return chain.read(view -> read(view, id, result)).orElse(null);
  }

  private static Optional<Object> read(ChainView view, BlockId id, OfBlock result) {
    if (id == BlockId.Tag.PENDING) {
      ChainView.BlockWithReceipts pending = view.pendingBlock();
      return Optional.ofNullable(result.apply(pending.block(), pending.receipts()::get));
    }
    return Optional.ofNullable(id.find(view))
        .map(block -> result.apply(block, index -> requireNonNull(view.receipt(block, index))));
  }

  private static List<Receipt> all(Block block, IntFunction<Receipt> receipts) {
    return IntStream.range(0, block.transactions().size()).mapToObj(receipts).toList();
  }

  private @Nullable Object block(BlockId id, boolean isFull) {
    return read(
        id, (block, receipts) -> ChainJson.block(block, isFull ? all(block, receipts) : null));
  }

  private @Nullable Object receipts(BlockId id) {
    return read(
        id,
        (block, receipts) ->
            all(block, receipts).stream().map(each -> ChainJson.receipt(block, each)));
  }

  private @Nullable Object count(BlockId id) {
    return read(id, (block, _) -> quantity(block.transactions().size()));
  }

  private @Nullable Object uncles(BlockId id) {
    return read(id, (_, _) -> quantity(0));
  }

  private @Nullable Object transactionAt(BlockId id, long index) {
    return read(
        id,
        (block, receipts) ->
            index < block.transactions().size()
                ? ChainJson.transaction(block, receipts.apply((int) index))
                : null);
  }

  private Object raw(Params params, OfBlock encoding) {
    BlockId id = BlockId.of(params.at(0));
    return chain.read(view -> read(view, id, encoding).orElseThrow(() -> BlockId.notFound(view)));
  }

  private static Data rawReceipt(Receipt receipt) {
    return Data.wrap(receipt.consensusEncoding(Log.bloom(receipt.logs())));
  }

  private @Nullable Data rawTransaction(Params params) {
    Word hash = params.at(0).hash();
    return chain
        .read(
            view ->
                Optional.ofNullable(view.receipt(hash))
                    .map(Receipt::transaction)
                    .or(() -> Optional.ofNullable(view.pending(hash))))
        .map(SignedTransaction::encoded)
        .orElse(null);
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

  /**
   * Returns a transaction in the JSON form that {@code form} builds, if the transaction is in a
   * block.
   */
  static Optional<JsonObject> mined(
      ChainView view, Word hash, BiFunction<Block, Receipt, JsonObject> form) {
    return Optional.ofNullable(view.receipt(hash))
        .map(receipt -> form.apply(requireNonNull(view.block(receipt.blockNumber())), receipt));
  }
}
