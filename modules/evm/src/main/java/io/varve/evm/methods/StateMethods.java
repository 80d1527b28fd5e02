package io.varve.evm.methods;

import static io.varve.evm.rpc.JsonObject.quantity;

import io.varve.evm.Chain;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcMethod;
import io.varve.evm.trie.AccountProof;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Stream;

/** Reads accounts, code and storage as they were after a block. */
final class StateMethods {
  private static final int MAX_SLOTS = 1024;
  private static final long DEFAULT_SLOTS = 100;

  private final Chain chain;

  StateMethods(Chain chain) {
    this.chain = chain;
  }

  List<RpcMethod> methods() {
    return List.of(
        new RpcMethod("eth_getBalance", MethodKind.LOOKUP, 2, this::balance),
        new RpcMethod("eth_getTransactionCount", MethodKind.LOOKUP, 2, this::nonce),
        new RpcMethod("eth_getCode", MethodKind.LOOKUP, 2, this::code),
        new RpcMethod("eth_getStorageAt", MethodKind.LOOKUP, 3, this::slot),
        new RpcMethod("eth_getStorageValues", MethodKind.SCAN, 2, this::slots),
        new RpcMethod("eth_getAccountInfo", MethodKind.LOOKUP, 2, this::account),
        new RpcMethod("eth_getProof", MethodKind.SCAN, 3, this::proof),
        new RpcMethod("varve_getStorage", MethodKind.SCAN, 4, this::storage));
  }

  private String balance(Params params) {
    Address address = params.at(0).address();
    return quantity(
        BlockId.of(params.at(1)).read(chain, state -> state.account(address)).balance());
  }

  private String nonce(Params params) {
    Address address = params.at(0).address();
    BlockId block = BlockId.of(params.at(1));
    return block == BlockId.Tag.PENDING
        ? chain.read(view -> quantity(view.pendingNonce(address)))
        : block.read(chain, state -> quantity(state.account(address).nonce()));
  }

  private Data code(Params params) {
    Address address = params.at(0).address();
    return BlockId.of(params.at(1)).read(chain, state -> state.code(address));
  }

  private Word slot(Params params) {
    Address address = params.at(0).address();
    Word slot = params.at(1).word();
    return BlockId.of(params.at(2)).read(chain, state -> state.slot(address, slot));
  }

  private JsonObject slots(Params params) {
    Map<Address, List<Word>> wanted =
        params.at(0).map(Param::address, slots -> slots.list(Param::word));
    int count = wanted.values().stream().mapToInt(List::size).sum();
    if (count == 0 || count > MAX_SLOTS) {
      throw params.at(0).mustBe("addresses with 1 to " + MAX_SLOTS + " slots in all");
    }
    return BlockId.of(params.at(1))
        .read(
            chain,
            state -> {
              JsonObject values = new JsonObject();
              wanted.forEach(
                  (address, slots) ->
                      values.put(
                          address.toString(),
                          slots.stream().map(slot -> state.slot(address, slot)).toList()));
              return values;
            });
  }

  private JsonObject account(Params params) {
    Address address = params.at(0).address();
    return BlockId.of(params.at(1))
        .read(
            chain,
            state ->
                new JsonObject()
                    .put("balance", quantity(state.account(address).balance()))
                    .put("nonce", quantity(state.account(address).nonce()))
                    .put("code", state.code(address)));
  }

  private JsonObject proof(Params params) {
    Address address = params.at(0).address();
    List<Word> slots = params.at(1).list(Param::word, MAX_SLOTS);
    AccountProof proof = BlockId.of(params.at(2)).read(chain, state -> state.proof(address, slots));
    return new JsonObject()
        .put("address", address)
        .put("balance", quantity(proof.account().balance()))
        .put("nonce", quantity(proof.account().nonce()))
        .put("codeHash", proof.account().codeHash())
        .put("storageHash", proof.storageRoot())
        .put("accountProof", proof.nodes())
        .put("storageProof", proof.slots().stream().map(StateMethods::slotProof));
  }

  private static JsonObject slotProof(AccountProof.SlotProof proof) {
    return new JsonObject()
        .put("key", proof.slot())
        .put("value", quantity(proof.value().toBigInteger()))
        .put("proof", proof.nodes());
  }

  private JsonObject storage(Params params) {
    Address address = params.at(0).address();
    Word from = params.at(2).orElse(Param::word, Word.ZERO);
    long limit = params.at(3).orElse(Param::number, DEFAULT_SLOTS);
    if (limit < 1 || limit > MAX_SLOTS) {
      throw params.at(3).mustBe("from 1 to " + MAX_SLOTS);
    }
    SequencedMap<Word, Word> slots =
        BlockId.of(params.at(1))
            .read(chain, state -> state.storage(address, from, (int) limit + 1));
    Stream<JsonObject> page =
        slots.entrySet().stream()
            .limit(limit)
            .map(slot -> new JsonObject().put("slot", slot.getKey()).put("value", slot.getValue()));
    return new JsonObject()
        .put("slots", page)
        .put("next", slots.size() > limit ? slots.sequencedKeySet().getLast() : null);
  }
}
