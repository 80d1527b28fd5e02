package io.varve.evm.methods;

import static io.varve.evm.rpc.JsonObject.quantity;

import io.varve.evm.Block;
import io.varve.evm.block.MinedLog;
import io.varve.evm.block.Receipt;
import io.varve.evm.model.Authorization;
import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Log;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.JsonObject;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The JSON forms of blocks, transactions, receipts and logs, as in Ethereum's execution APIs. */
final class ChainJson {
  /** The chain has no excess blob gas, so the price of blob gas stays at its minimum. */
  static final String BLOB_GAS_PRICE = "0x1";

  private ChainJson() {}

  /** Returns a block with its transactions, or with their hashes if {@code receipts} is null. */
  static JsonObject block(Block block, @Nullable List<Receipt> receipts) {
    return header(block)
        .put("size", quantity(block.sizeBytes()))
        .put("uncles", List.of())
        .put("withdrawals", List.of())
        .put(
            "transactions",
            receipts == null
                ? block.transactions()
                : receipts.stream().map(each -> transaction(block, each)));
  }

  /** Returns the header of a block. For a stored block, the header includes the revision. */
  static JsonObject header(Block block) {
    BlockHeader header = block.header();
    JsonObject json =
        new JsonObject()
            .put("number", quantity(header.number()))
            .put("hash", block.hash())
            .put("parentHash", header.parentHash())
            .put("timestamp", quantity(header.timestamp()))
            .putIfPresent("revision", block.revision() == 0 ? null : quantity(block.revision()))
            .put("miner", header.coinbase())
            .put("gasLimit", quantity(header.gasLimit()))
            .put("gasUsed", quantity(header.gasUsed()))
            .put("baseFeePerGas", quantity(header.baseFee()))
            .put("stateRoot", header.stateRoot())
            .put("transactionsRoot", header.transactionsRoot())
            .put("receiptsRoot", header.receiptsRoot())
            .put("logsBloom", header.logsBloom())
            .put("mixHash", header.prevRandao())
            .put("difficulty", "0x0")
            .put("nonce", "0x0000000000000000")
            .put("extraData", Data.EMPTY)
            .put("sha3Uncles", BlockHeader.NO_OMMERS)
            .put("withdrawalsRoot", BlockHeader.EMPTY_ROOT);
    if (header.fork().isAtLeast(Fork.CANCUN)) {
      json.put("blobGasUsed", quantity(header.blobGasUsed()))
          .put("excessBlobGas", quantity(header.excessBlobGas()))
          .put("parentBeaconBlockRoot", Word.ZERO);
    }
    if (header.fork().isAtLeast(Fork.PRAGUE)) {
      json.put("requestsHash", BlockHeader.NO_REQUESTS);
    }
    return json;
  }

  /** Returns a transaction of a block. */
  static JsonObject transaction(Block block, Receipt receipt) {
    return pending(receipt.transaction())
        .put("blockHash", block.hash())
        .put("blockNumber", quantity(block.number()))
        .put("blockTimestamp", quantity(block.header().timestamp()))
        .put("transactionIndex", quantity(receipt.index()))
        .put("gasPrice", quantity(gasPrice(block, receipt)));
  }

  /** Returns a transaction that is in no block yet. */
  static JsonObject pending(SignedTransaction signed) {
    boolean isLegacy = signed.transaction().type() == Transaction.Type.LEGACY;
    return unsigned(signed.transaction())
        .put("hash", signed.hash())
        .put("from", signed.sender())
        .put("blockHash", null)
        .put("blockNumber", null)
        .put("blockTimestamp", null)
        .put("transactionIndex", null)
        .put("v", quantity(signed.v()))
        .put("r", quantity(signed.signature().r()))
        .put("s", quantity(signed.signature().s()))
        .putIfPresent("yParity", isLegacy ? null : quantity(signed.signature().yParity()));
  }

  /** Returns the fields of a transaction that its sender signs. */
  static JsonObject unsigned(Transaction transaction) {
    JsonObject json =
        new JsonObject()
            .put("type", type(transaction))
            .putIfPresent(
                "chainId", transaction.chainId() == 0 ? null : quantity(transaction.chainId()))
            .put("to", transaction.to())
            .put("nonce", quantity(transaction.nonce()))
            .put("value", quantity(transaction.value()))
            .put("input", transaction.data())
            .put("gas", quantity(transaction.gasLimit()))
            .put("gasPrice", quantity(transaction.maxFeePerGas()));
    if (transaction.type() != Transaction.Type.LEGACY) {
      addTypedMembers(json, transaction);
    }
    return json;
  }

  private static void addTypedMembers(JsonObject json, Transaction transaction) {
    json.put("accessList", accessList(transaction.accessList()));
    if (transaction.type().hasDynamicFee()) {
      json.put("maxFeePerGas", quantity(transaction.maxFeePerGas()))
          .put("maxPriorityFeePerGas", quantity(transaction.maxPriorityFeePerGas()));
    }
    if (transaction.type() == Transaction.Type.BLOB) {
      json.put("maxFeePerBlobGas", quantity(transaction.maxFeePerBlobGas()))
          .put("blobVersionedHashes", transaction.blobHashes());
    }
    if (transaction.type() == Transaction.Type.SET_CODE) {
      json.put(
          "authorizationList", transaction.authorizations().stream().map(ChainJson::authorization));
    }
  }

  static Stream<JsonObject> accessList(List<Transaction.Access> list) {
    return list.stream()
        .map(
            access ->
                new JsonObject()
                    .put("address", access.address())
                    .put("storageKeys", access.slots()));
  }

  private static JsonObject authorization(Authorization authorization) {
    return new JsonObject()
        .put("chainId", quantity(authorization.chainId()))
        .put("address", authorization.address())
        .put("nonce", quantity(authorization.nonce()))
        .put("yParity", quantity(authorization.signature().yParity()))
        .put("r", quantity(authorization.signature().r()))
        .put("s", quantity(authorization.signature().s()));
  }

  static JsonObject receipt(Block block, Receipt receipt) {
    Transaction transaction = receipt.transaction().transaction();
    JsonObject json =
        new JsonObject()
            .put("transactionHash", receipt.transaction().hash())
            .put("transactionIndex", quantity(receipt.index()))
            .put("blockHash", block.hash())
            .put("blockNumber", quantity(block.number()))
            .put("type", type(transaction))
            .put("status", quantity(receipt.succeeded() ? 1 : 0))
            .put("from", receipt.transaction().sender())
            .put("to", transaction.to())
            .put("contractAddress", receipt.contractAddress())
            .put("gasUsed", quantity(receipt.gasUsed()))
            .put("cumulativeGasUsed", quantity(receipt.cumulativeGasUsed()))
            .put("effectiveGasPrice", quantity(gasPrice(block, receipt)))
            .put(
                "logs",
                IntStream.range(0, receipt.logs().size())
                    .mapToObj(i -> log(entry(block, receipt, i))))
            .put("logsBloom", Log.bloom(receipt.logs()));
    if (transaction.type() == Transaction.Type.BLOB) {
      json.put("blobGasUsed", quantity(transaction.blobGas())).put("blobGasPrice", BLOB_GAS_PRICE);
    }
    return json;
  }

  private static MinedLog entry(Block block, Receipt receipt, int index) {
    return new MinedLog(
        receipt.logs().get(index),
        block.number(),
        block.hash(),
        block.header().timestamp(),
        receipt.transaction().hash(),
        receipt.index(),
        receipt.firstLogIndex() + index);
  }

  static JsonObject log(MinedLog entry) {
    return event(entry.log())
        .put("blockNumber", quantity(entry.blockNumber()))
        .put("blockHash", entry.blockHash())
        .put("blockTimestamp", quantity(entry.blockTimestamp()))
        .put("transactionHash", entry.transactionHash())
        .put("transactionIndex", quantity(entry.transactionIndex()))
        .put("logIndex", quantity(entry.logIndex()))
        .put("removed", false);
  }

  /** Returns slots with their values, each of 32 bytes. */
  static JsonObject slots(Map<Word, Word> values) {
    JsonObject json = new JsonObject();
    values.forEach((slot, value) -> json.put(slot.toString(), value));
    return json;
  }

  /** Returns a log without its place in the chain. */
  static JsonObject event(Log log) {
    return new JsonObject()
        .put("address", log.address())
        .put("topics", log.topics())
        .put("data", log.data());
  }

  /** Returns the price in wei that a transaction paid for each unit of gas. */
  static BigInteger gasPrice(Block block, Receipt receipt) {
    return receipt.transaction().transaction().gasPrice(block.header().baseFee());
  }

  private static String type(Transaction transaction) {
    return quantity(transaction.type().id());
  }
}
