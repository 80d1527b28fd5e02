package io.varve.evm.rpc;

import static io.varve.evm.rpc.JsonObject.quantity;

import io.varve.evm.Chain;
import io.varve.evm.ChainView;
import io.varve.evm.DevAccounts;
import io.varve.evm.crypto.Keccak;
import io.varve.evm.crypto.Secp256k1;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Changes the chain: by signed transactions, and on a dev chain by its keys and its controls. */
final class SendMethods {
  /** Times have at most so many bits, so that sums of them do not overflow. */
  private static final int TIME_BITS = 48;

  /** The field {@code v} of a signed message is this plus the parity. */
  private static final int FIRST_V = 27;

  private final Chain chain;

  SendMethods(Chain chain) {
    this.chain = chain;
  }

  List<RpcMethod> methods() {
    return List.of(
        new RpcMethod("eth_sendRawTransaction", MethodKind.SEND, 1, p -> submit(decode(p.at(0)))),
        new RpcMethod("eth_sendTransaction", MethodKind.DEV, 1, p -> submit(sign(p.at(0)))),
        new RpcMethod("eth_sign", MethodKind.DEV, 2, p -> signMessage(p.at(0), p.at(1))),
        new RpcMethod("personal_sign", MethodKind.DEV, 3, p -> signMessage(p.at(1), p.at(0))),
        new RpcMethod("evm_mine", MethodKind.DEV, 1, this::mine),
        new RpcMethod(
            "evm_increaseTime", MethodKind.DEV, 1, p -> chain.dev().increaseTime(seconds(p.at(0)))),
        new RpcMethod("evm_snapshot", MethodKind.DEV, 0, _ -> quantity(chain.dev().snapshot())),
        new RpcMethod("evm_revert", MethodKind.DEV, 1, p -> chain.dev().revert(p.at(0).number())));
  }

  private RpcMethod.Submitted submit(SignedTransaction transaction) {
    return new RpcMethod.Submitted(transaction.hash(), chain.submit(transaction));
  }

  private SignedTransaction decode(Param param) {
    byte[] encoded = param.data().array();
    int maxBytes = chain.settings().mempool().maxTransactionBytes();
    if (encoded.length > maxBytes) { // before decoding, which multiplies the size
      boolean mayHaveBlobs = encoded[0] == Transaction.Type.BLOB.id();
      String advice = mayHaveBlobs ? ". This chain keeps no blobs: send only their hashes" : "";
      throw new RpcException(
          RpcException.LIMIT_EXCEEDED,
          "oversized data: the transaction has %s bytes; the limit is %s%s"
              .formatted(encoded.length, maxBytes, advice));
    }
    try {
      return SignedTransaction.decode(encoded);
    } catch (IllegalArgumentException e) {
      throw new RpcException(RpcException.INVALID_PARAMS, "Invalid transaction: " + e.getMessage());
    }
  }

  private SignedTransaction sign(Param param) {
    var request = new TransactionRequest(param, chain.settings().chainId());
    BigInteger key = key(param.get("from"));
    return chain.read(view -> complete(request, view)).sign(key);
  }

  private Transaction complete(TransactionRequest request, ChainView view) {
    Transaction transaction =
        request.toSend(view.pendingNonce(request.from()), chain.settings().blocks().baseFee());
    return transaction.gasLimit() != 0
        ? transaction
        : transaction.withGasLimit(
            view.pendingState(state -> ExecutionErrors.estimateGas(state, request)));
  }

  /** Signs a message with the prefix of EIP-191, so that it cannot be a transaction. */
  private Data signMessage(Param account, Param message) {
    byte[] text = message.data().array();
    byte[] prefix =
        ("\u0019Ethereum Signed Message:\n" + text.length).getBytes(StandardCharsets.US_ASCII);
    byte[] whole = ByteBuffer.allocate(prefix.length + text.length).put(prefix).put(text).array();
    Secp256k1.Signature signature = Secp256k1.sign(Keccak.hash(whole), key(account));
    return Data.wrap(
        ByteBuffer.allocate(65)
            .put(Word.of(signature.r()).toBytes())
            .put(Word.of(signature.s()).toBytes())
            .put((byte) (FIRST_V + signature.yParity()))
            .array());
  }

  private BigInteger key(Param account) {
    Address address = account.address();
    BigInteger key = chain.settings().dev() ? DevAccounts.keys().get(address) : null;
    if (key == null) {
      throw new RpcException(
          RpcException.REFUSED,
          "unknown account: the service signs only for those in eth_accounts; sign in the client");
    }
    return key;
  }

  private String mine(Params params) {
    Param time = params.at(0).json().isObject() ? params.at(0).get("timestamp") : params.at(0);
    chain.dev().mine(time.orNull(SendMethods::seconds));
    return quantity(0);
  }

  private static long seconds(Param param) {
    return param.quantity(TIME_BITS).longValue();
  }
}
