package io.varve.evm.methods;

import static io.varve.evm.rpc.JsonObject.quantity;

import io.varve.evm.HistoricalState;
import io.varve.evm.block.Execution;
import io.varve.evm.crypto.Secp256k1;
import io.varve.evm.model.Address;
import io.varve.evm.model.Authorization;
import io.varve.evm.model.Data;
import io.varve.evm.model.Transaction;
import io.varve.evm.rpc.Param;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;

/**
 * An unsigned transaction in a JSON-RPC call. All its fields are optional, and unknown fields are
 * ignored.
 */
final class TransactionRequest {
  /**
   * The maximum number of authorizations, because each authorization costs a signature recovery.
   */
  private static final int MAX_AUTHORIZATIONS = 1000;

  private final Param param;
  private final long chainId;

  TransactionRequest(Param param, long chainId) {
    this.param = param.object();
    this.chainId = chainId;
    if (param.get("chainId").orElse(Param::number, chainId) != chainId) {
      throw param.get("chainId").mustBe(quantity(chainId) + ", the id of this chain");
    }
    param.get("blobs").refuse();
    if (has("gasPrice") && (has("maxFeePerGas") || has("maxPriorityFeePerGas"))) {
      throw param.get("gasPrice").mustBe("left out if there are fees of EIP-1559");
    }
  }

  Address from() {
    return param.get("from").orElse(Param::address, Address.ZERO);
  }

  List<Transaction.Access> accessList() {
    return param
        .get("accessList")
        .list(
            item ->
                new Transaction.Access(
                    item.get("address").address(), item.get("storageKeys").list(Param::hash)));
  }

  /**
   * Returns the execution of {@code eth_call}. If the request names no fee, the base fee is zero
   * too, so that a contract never sees a gas price below the base fee.
   */
  Execution asCall(HistoricalState state, Param stateOverrides, Param blockOverrides) {
    boolean isFree =
        Stream.of("gasPrice", "maxFeePerGas", "maxPriorityFeePerGas")
            .allMatch(fee -> amount(fee).signum() == 0);
    HistoricalState changed =
        state.with(
            OverrideParams.read(
                stateOverrides,
                blockOverrides,
                state.context().fork(),
                isFree ? BigInteger.ZERO : null));
    return changed.prepare(toSimulate(changed), from());
  }

  /** Returns the transaction for a simulation, which pays no fee unless the request names a fee. */
  Transaction toSimulate(HistoricalState state) {
    return toSimulate(state, accessList());
  }

  /** Returns the transaction for a simulation with another access list. */
  Transaction toSimulate(HistoricalState state, List<Transaction.Access> accessList) {
    return toSimulate(state.account(from()).nonce(), state.context().baseFee(), accessList);
  }

  /** Returns the transaction for a simulation in a block with this base fee. */
  Transaction toSimulate(long nextNonce, BigInteger baseFee, List<Transaction.Access> accessList) {
    boolean hasTip = amount("maxPriorityFeePerGas").signum() > 0;
    return complete(nextNonce, hasTip ? baseFee : BigInteger.ZERO, BigInteger.ZERO, accessList);
  }

  /** Returns the transaction to sign. Its gas limit is 0 if the request has none. */
  Transaction toSend(long nextNonce, BigInteger baseFee) {
    Transaction transaction = complete(nextNonce, baseFee, BigInteger.ONE, accessList());
    if (has("type") && param.get("type").number() != transaction.type().id()) {
      throw param
          .get("type")
          .mustBe(
              quantity(transaction.type().id())
                  + ", the type that the other fields of the transaction imply");
    }
    return transaction;
  }

  private Transaction complete(
      long nonce, BigInteger baseFee, BigInteger blobBaseFee, List<Transaction.Access> accessList) {
    Transaction.Type type = type(accessList);
    BigInteger tip = amount(has("gasPrice") ? "gasPrice" : "maxPriorityFeePerGas");
    BigInteger maxFee =
        has("gasPrice") ? tip : param.get("maxFeePerGas").orElse(Param::amount, baseFee.add(tip));
    if (maxFee.bitLength() > 256) {
      throw param.get("maxPriorityFeePerGas").mustBe("below 2^256 together with the base fee");
    }
    return new Transaction(
        type,
        chainId,
        param.get("nonce").orElse(Param::unsigned, nonce),
        type.hasDynamicFee() ? tip : maxFee,
        maxFee,
        param.get("gas").orElse(Param::unsigned, 0L),
        param.get("to").orNull(Param::address),
        amount("value"),
        data(),
        accessList,
        type == Transaction.Type.BLOB
            ? param.get("maxFeePerBlobGas").orElse(Param::amount, blobBaseFee)
            : BigInteger.ZERO,
        param.get("blobVersionedHashes").list(Param::hash),
        param.get("authorizationList").list(TransactionRequest::authorization, MAX_AUTHORIZATIONS));
  }

  /**
   * Returns the type that the request names, or a newer type if the request's fields require it.
   */
  private Transaction.Type type(List<Transaction.Access> accessList) {
    long named = param.get("type").orElse(Param::number, has("gasPrice") ? 0L : 2L);
    if (named > Transaction.Type.SET_CODE.id()) {
      throw param.get("type").mustBe("from 0x0 to 0x4");
    }
    boolean hasBlobs = !param.get("blobVersionedHashes").json().isEmpty();
    boolean setsCode = !param.get("authorizationList").json().isEmpty();
    if (hasBlobs || setsCode) {
      if (!has("to") || (hasBlobs && setsCode)) {
        throw param.mustBe(
            "a transaction with a recipient, and with either blobs or authorizations");
      }
      return hasBlobs ? Transaction.Type.BLOB : Transaction.Type.SET_CODE;
    }
    if (named >= Transaction.Type.DYNAMIC_FEE.id()
        || has("maxFeePerGas")
        || has("maxPriorityFeePerGas")) {
      return Transaction.Type.DYNAMIC_FEE;
    }
    return named == 0 && accessList.isEmpty()
        ? Transaction.Type.LEGACY
        : Transaction.Type.ACCESS_LIST;
  }

  private Data data() {
    Data data = param.get("data").orElse(Param::data, Data.EMPTY);
    Data input = param.get("input").orElse(Param::data, data);
    if (has("data") && !input.equals(data)) {
      throw param.get("input").mustBe("equal to data if there are both");
    }
    return input;
  }

  /**
   * Reads an authorization. Clients estimate gas before they sign, so the signature is optional.
   */
  private static Authorization authorization(Param item) {
    var signature =
        new Secp256k1.Signature(
            item.get("yParity").orElse(parity -> parity.quantity(Byte.SIZE).intValue(), 0),
            item.get("r").orElse(Param::amount, BigInteger.ZERO),
            item.get("s").orElse(Param::amount, BigInteger.ZERO));
    return new Authorization(
        item.get("chainId").amount(),
        item.get("address").address(),
        item.get("nonce").unsigned(),
        signature);
  }

  private BigInteger amount(String member) {
    return param.get(member).orElse(Param::amount, BigInteger.ZERO);
  }

  private boolean has(String member) {
    return !param.get(member).isAbsent();
  }
}
