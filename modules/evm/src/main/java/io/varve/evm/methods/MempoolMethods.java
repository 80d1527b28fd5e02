package io.varve.evm.methods;

import io.varve.evm.Chain;
import io.varve.evm.model.Address;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcMethod;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lists the transactions that wait, and drops them on a dev chain. */
final class MempoolMethods {
  private final Chain chain;

  /**
   * The transactions of the mempool.
   *
   * @param pending the transactions that can run
   * @param queued the transactions that wait for a lower nonce
   */
  private record Content(List<SignedTransaction> pending, List<SignedTransaction> queued) {
    JsonObject toJson(Function<List<SignedTransaction>, Object> form) {
      return new JsonObject().put("pending", form.apply(pending)).put("queued", form.apply(queued));
    }
  }

  MempoolMethods(Chain chain) {
    this.chain = chain;
  }

  List<RpcMethod> methods() {
    return Stream.of(
            Stream.of(
                new RpcMethod(
                    "txpool_status",
                    MethodKind.CALL,
                    0,
                    _ -> content().toJson(all -> JsonObject.quantity(all.size()))),
                new RpcMethod(
                    "txpool_content",
                    MethodKind.CALL,
                    0,
                    _ -> content().toJson(all -> bySender(all, ChainJson::pending))),
                new RpcMethod(
                    "txpool_inspect",
                    MethodKind.CALL,
                    0,
                    _ -> content().toJson(all -> bySender(all, MempoolMethods::summary))),
                new RpcMethod("txpool_contentFrom", MethodKind.CALL, 1, this::contentFrom),
                new RpcMethod(
                    "hardhat_dropTransaction", MethodKind.DEV, 1, p -> drop(p.at(0).hash())),
                new RpcMethod(
                    "anvil_dropTransaction",
                    MethodKind.DEV,
                    1,
                    p -> drop(p.at(0).hash()) ? p.at(0).hash() : null)),
            DevMethod.ofCommand("dropAllTransactions", 0, _ -> chain.dev().drop(_ -> true)),
            DevMethod.ofCommand("removePoolTransactions", 1, this::dropFrom))
        .flatMap(Function.identity())
        .toList();
  }

  private Content content() {
    return chain.read(
        view -> {
          Content content = new Content(new ArrayList<>(), new ArrayList<>());
          Map<Address, Long> nextNonces = new HashMap<>();
          for (SignedTransaction signed : view.pending()) {
            long gap = nextNonces.computeIfAbsent(signed.sender(), view::pendingNonce);
            boolean canRun = Long.compareUnsigned(signed.transaction().nonce(), gap) < 0;
            (canRun ? content.pending : content.queued).add(signed);
          }
          return content;
        });
  }

  private JsonObject contentFrom(Params params) {
    Address sender = params.at(0).address();
    return content()
        .toJson(
            all ->
                byNonce(
                    all.stream().filter(signed -> signed.sender().equals(sender)).toList(),
                    ChainJson::pending));
  }

  private static JsonObject bySender(
      List<SignedTransaction> transactions, Function<SignedTransaction, Object> form) {
    JsonObject json = new JsonObject();
    transactions.stream()
        .collect(
            Collectors.groupingBy(SignedTransaction::sender, TreeMap::new, Collectors.toList()))
        .forEach((sender, own) -> json.put(sender.toString(), byNonce(own, form)));
    return json;
  }

  private static JsonObject byNonce(
      List<SignedTransaction> transactions, Function<SignedTransaction, Object> form) {
    JsonObject json = new JsonObject();
    transactions.forEach(
        signed ->
            json.put(Long.toUnsignedString(signed.transaction().nonce()), form.apply(signed)));
    return json;
  }

  private static String summary(SignedTransaction signed) {
    Transaction transaction = signed.transaction();
    return "%s: %s wei + %s gas × %s wei"
        .formatted(
            transaction.to() == null ? "contract creation" : transaction.to(),
            transaction.value(),
            transaction.gasLimit(),
            transaction.maxFeePerGas());
  }

  private boolean drop(Word hash) {
    return chain.dev().drop(signed -> signed.hash().equals(hash));
  }

  private void dropFrom(Params params) {
    Address sender = params.at(0).address();
    var _ = chain.dev().drop(signed -> signed.sender().equals(sender));
  }
}
