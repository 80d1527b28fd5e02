package io.varve.evm.methods;

import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.trace.PrestateRecorder;
import java.math.BigInteger;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The two forms of the {@code prestateTracer}. A nonce of zero and empty code are left out.
 *
 * @param before the state before the transaction of each account that the transaction has used
 */
record PrestateJson(
    SortedMap<Address, PrestateRecorder.Prestate> before, boolean withCode, boolean withStorage) {

  /**
   * Returns the state that is needed to run the transaction, which excludes the contracts that the
   * transaction creates.
   */
  JsonObject all(StateChanges changes) {
    JsonObject json = new JsonObject();
    before.forEach(
        (address, state) -> {
          StateChanges.AccountChange change = changes.accounts().get(address);
          Account after = change == null ? null : change.account();
          if (!state.account().isEmpty() || after == null || !after.hasCode()) {
            json.put(address.toString(), whole(state, state.slots()));
          }
        });
    return json;
  }

  /**
   * Returns the changed accounts as they were before the transaction, and their changed fields as
   * they are after the transaction.
   */
  JsonObject difference(StateChanges changes) {
    JsonObject pre = new JsonObject();
    JsonObject post = new JsonObject();
    before.forEach(
        (address, state) -> {
          StateChanges.AccountChange change = changes.accounts().get(address);
          if (change == null) {
            return;
          }
          Account after = change.account();
          SortedMap<Word, Word> replaced = new TreeMap<>(state.slots());
          replaced.keySet().removeIf(slot -> after != null && !change.slots().containsKey(slot));
          if (!state.account().isEmpty()) {
            pre.put(address.toString(), whole(state, nonZero(replaced)));
          }
          if (after != null) {
            post.put(
                address.toString(),
                withSlots(changed(state.account(), after, changes), nonZero(change.slots())));
          }
        });
    return new JsonObject().put("pre", pre).put("post", post);
  }

  private JsonObject whole(PrestateRecorder.Prestate state, Map<Word, Word> slots) {
    Account account = state.account();
    JsonObject json = new JsonObject().put("balance", JsonObject.quantity(account.balance()));
    json.putIfPresent("nonce", account.nonce() == 0 ? null : nonceOf(account));
    json.putIfPresent("code", withCode && account.hasCode() ? state.code() : null);
    return withSlots(json, slots);
  }

  private JsonObject changed(Account old, Account now, StateChanges changes) {
    boolean hasNewCode = withCode && !old.codeHash().equals(now.codeHash());
    return new JsonObject()
        .putIfPresent(
            "balance",
            old.balance().equals(now.balance()) ? null : JsonObject.quantity(now.balance()))
        .putIfPresent("nonce", old.nonce() == now.nonce() ? null : nonceOf(now))
        .putIfPresent(
            "code", hasNewCode ? changes.codes().getOrDefault(now.codeHash(), Data.EMPTY) : null);
  }

  private JsonObject withSlots(JsonObject json, Map<Word, Word> slots) {
    return json.putIfPresent(
        "storage", withStorage && !slots.isEmpty() ? ChainJson.slots(slots) : null);
  }

  private static BigInteger nonceOf(Account account) {
    return Word.of(account.nonce()).toBigInteger();
  }

  private static SortedMap<Word, Word> nonZero(Map<Word, Word> slots) {
    SortedMap<Word, Word> kept = new TreeMap<>(slots);
    kept.values().removeIf(Word::isZero);
    return kept;
  }
}
