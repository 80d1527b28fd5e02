package io.varve.evm.methods;

import io.varve.evm.Chain;
import io.varve.evm.DevAccounts;
import io.varve.evm.crypto.Secp256k1;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcException;
import io.varve.evm.rpc.RpcMethod;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Completes, signs and sends transactions. Only a dev chain signs, and only for its own accounts.
 */
final class SendMethods {
  /** The field {@code v} of a signed message is this constant plus the parity. */
  private static final int FIRST_V = 27;

  private final Chain chain;

  SendMethods(Chain chain) {
    this.chain = chain;
  }

  List<RpcMethod> methods() {
    RpcMethod.Body signTypedData = p -> sign(p.at(0), () -> new TypedData(p.at(1)).hash());
    return List.of(
        new RpcMethod("eth_sendRawTransaction", MethodKind.SEND, 1, p -> submit(decode(p.at(0)))),
        new RpcMethod("eth_sendRawTransactionSync", MethodKind.SEND, 2, this::submitAndWait),
        new RpcMethod("eth_fillTransaction", MethodKind.CALL, 1, this::fill),
        new RpcMethod(
            "eth_sendTransaction", MethodKind.DEV, 1, p -> submit(signOrImpersonate(p.at(0)))),
        new RpcMethod(
            "eth_sendUnsignedTransaction", MethodKind.DEV, 1, p -> submit(impersonate(p.at(0)))),
        new RpcMethod(
            "eth_signTransaction", MethodKind.DEV, 1, p -> signTransaction(p.at(0)).encoded()),
        new RpcMethod(
            "eth_sign", MethodKind.DEV, 2, p -> sign(p.at(0), () -> hashOfMessage(p.at(1)))),
        new RpcMethod(
            "personal_sign", MethodKind.DEV, 3, p -> sign(p.at(1), () -> hashOfMessage(p.at(0)))),
        new RpcMethod("eth_signTypedData", MethodKind.DEV, 2, signTypedData),
        new RpcMethod("eth_signTypedData_v4", MethodKind.DEV, 2, signTypedData));
  }

  private RpcMethod.Submitted submit(SignedTransaction transaction) {
    return new RpcMethod.Submitted(transaction.hash(), chain.submit(transaction));
  }

  /** Sends a transaction and returns its receipt (EIP-7966). */
  private RpcMethod.Submitted submitAndWait(Params params) {
    SignedTransaction transaction = decode(params.at(0));
    long wantedMs = params.at(1).orElse(Param::number, 0L);

    return new RpcMethod.Submitted(
        transaction.hash(),
        chain.submit(transaction),
        left ->
            awaitReceipt(
                transaction.hash(),
                wantedMs == 0 || wantedMs > left.toMillis() ? left : Duration.ofMillis(wantedMs)));
  }

  private JsonObject awaitReceipt(Word hash, Duration wait) {
    record Lookup(long revision, Optional<JsonObject> receipt) {}
    long endNanos = System.nanoTime() + wait.toNanos();
    while (true) {
      Lookup lookup =
          chain.read(
              view ->
                  new Lookup(view.revision(), BlockMethods.mined(view, hash, ChainJson::receipt)));
      if (lookup.receipt.isPresent()) {
        return lookup.receipt.get();
      }
      long leftNanos = endNanos - System.nanoTime();
      if (leftNanos <= 0 || !chain.awaitCommitAfter(lookup.revision, Duration.ofNanos(leftNanos))) {
        throw new RpcException(
            RpcException.REFUSED, "It is in no block after " + wait.toMillis() + " ms.");
      }
    }
  }

  private SignedTransaction decode(Param param) {
    byte[] encoded = param.data().array();
    int maxBytes = chain.settings().mempool().maxTransactionBytes();
    if (encoded.length > maxBytes) { // before decoding, which multiplies the size
      boolean mayHaveBlobs = encoded[0] == Transaction.Type.BLOB.id();
      String advice = mayHaveBlobs ? ". This chain keeps no blobs: send only their hashes" : "";
      throw new RpcException(
          RpcException.REFUSED,
          "oversized data: the transaction has %s bytes; the limit is %s%s"
              .formatted(encoded.length, maxBytes, advice));
    }
    try {
      return SignedTransaction.decode(encoded);
    } catch (IllegalArgumentException e) {
      throw new RpcException(RpcException.INVALID_PARAMS, "Invalid transaction: " + e.getMessage());
    }
  }

  private JsonObject fill(Params params) {
    Transaction transaction = complete(params.at(0));
    return new JsonObject()
        .put("raw", transaction.unsignedEncoding())
        .put(
            "tx",
            ChainJson.unsigned(transaction)
                .putIfPresent("from", params.at(0).get("from").orNull(Param::address)));
  }

  private SignedTransaction signOrImpersonate(Param request) {
    Address sender = request.get("from").address();
    boolean isImpersonated =
        !DevAccounts.keys().containsKey(sender) && chain.read(view -> view.isImpersonated(sender));
    return isImpersonated ? impersonate(request) : signTransaction(request);
  }

  private SignedTransaction impersonate(Param request) {
    chain.requireDev();
    Address sender = request.get("from").address();
    return complete(request).impersonate(sender);
  }

  private SignedTransaction signTransaction(Param request) {
    BigInteger key = key(request.get("from"));
    return complete(request).sign(key);
  }

  /** Fills in the nonce, the fees and the gas limit if the request omits them. */
  private Transaction complete(Param param) {
    var request = new TransactionRequest(param, chain.settings().chainId());
    return chain.read(
        view -> {
          Transaction transaction =
              request.toSend(view.pendingNonce(request.from()), view.nextBaseFee());
          return transaction.gasLimit() != 0
              ? transaction
              : transaction.withGasLimit(
                  view.pendingState(state -> ExecutionErrors.estimateGas(state, request)));
        });
  }

  /**
   * Hashes a message with the prefix of EIP-191, so that its signature is not valid for a
   * transaction.
   */
  private static Word hashOfMessage(Param message) {
    byte[] text = message.data().array();
    byte[] prefix =
        ("\u0019Ethereum Signed Message:\n" + text.length).getBytes(StandardCharsets.US_ASCII);
    return Word.keccak(
        ByteBuffer.allocate(prefix.length + text.length).put(prefix).put(text).array());
  }

  private Data sign(Param account, Supplier<Word> hash) {
    BigInteger key = key(account);
    Secp256k1.Signature signature = Secp256k1.sign(hash.get().toBytes(), key);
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
}
