package io.varve.evm;

import static io.varve.evm.ChainException.Kind.REFUSED;

import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Rlp;
import io.varve.evm.model.SignedTransaction;
import io.varve.evm.model.Transaction;
import io.varve.evm.model.Word;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The transactions that have been accepted and wait for a block. Not thread-safe. */
final class Mempool {
  /*
   * They are keys of the store, so an accepted transaction survives a crash and a change of leader.
   * This object is a copy in the heap. Each change moves a stamp, here and in the commit that
   * carries the change. If the stamps differ, as after a failed commit or a restore, the copy is
   * read again.
   *
   * A full mempool refuses, and never evicts. Transactions behind a gap in the nonces may fill only
   * half of it, so they cannot keep out those that can run.
   */

  private static final int REPLACEMENT_PERCENT = 110;

  private final ChainKeys keys;
  private final ChainSettings.Pool bounds;
  private final Map<Address, NavigableMap<Long, PendingTransaction>> bySender = new HashMap<>();
  private Size size = Size.EMPTY;

  /**
   * A transaction in the mempool.
   *
   * @param sequence the transaction's position in the order of arrival
   */
  record PendingTransaction(SignedTransaction signed, long arrivalMs, long sequence) {
    long nonce() {
      return signed.transaction().nonce();
    }

    byte[] encoded() {
      return Rlp.list(
          Rlp.bytes(signed.encoded().array()),
          Rlp.address(signed.sender()),
          Rlp.number(arrivalMs),
          Rlp.number(sequence));
    }

    static PendingTransaction decode(Rlp item) {
      Iterator<Rlp> fields = item.items().iterator();
      return new PendingTransaction(
          SignedTransaction.decode(fields.next().asBytes(), fields.next().asAddress()),
          fields.next().asLong(),
          fields.next().asLong());
    }
  }

  /**
   * The size of the mempool.
   *
   * @param changes how many times a transaction was added or removed
   * @param stamp a hash over those changes
   */
  record Size(int count, long bytes, long changes, Word stamp) {
    static final Size EMPTY = new Size(0, 0, 0, Word.ZERO);

    static Size read(ChainStorage rows) {
      return Objects.requireNonNullElse(rows.get(rows.keys().mempoolSize(), Size::decode), EMPTY);
    }

    Size plus(int sign, SignedTransaction signed) {
      return new Size(
          count + sign,
          bytes + (long) sign * signed.encoded().length(),
          changes + 1,
          Word.keccak(Rlp.list(Rlp.word(stamp), Rlp.word(signed.hash()))));
    }

    byte[] encoded() {
      return Rlp.list(Rlp.number(count), Rlp.number(bytes), Rlp.number(changes), Rlp.word(stamp));
    }

    private static Size decode(Rlp item) {
      Iterator<Rlp> fields = item.items().iterator();
      return new Size(
          (int) fields.next().asLong(),
          fields.next().asLong(),
          fields.next().asLong(),
          fields.next().asWord());
    }
  }

  Mempool(ChainKeys keys, ChainSettings.Pool bounds) {
    this.keys = keys;
    this.bounds = bounds;
  }

  /** Makes this copy equal to the mempool in {@code rows}. */
  void refresh(ChainStorage rows) {
    Size stored = Size.read(rows);
    if (!stored.equals(size)) {
      List<PendingTransaction> all =
          rows.first(KeyRange.prefix(keys.mempool()), Integer.MAX_VALUE).stream()
              .map(row -> PendingTransaction.decode(Rlp.decode(row.value().array())))
              .toList();
      bySender.clear();
      all.forEach(this::index);
      size = stored;
    }
  }

  /**
   * Adds a transaction. Its nonce must not be below the nonce of {@code account}, which is its
   * sender. The transaction replaces a waiting transaction with the same nonce and lower fees.
   * Throws REFUSED and MEMPOOL_FULL.
   */
  void add(SignedTransaction signed, Account account, long nowMs, ChainWriteBatch writes) {
    long nonce = signed.transaction().nonce();
    long distance = nonce - account.nonce();
    if (Long.compareUnsigned(distance, bounds.maxPerAccount()) >= 0) {
      throw REFUSED.because(
          "nonce too high: the next nonce of the account is %d, and at most %d of its transactions"
              + " may wait.",
          account.nonce(), bounds.maxPerAccount());
    }
    Collection<PendingTransaction> earlier =
        of(signed.sender()).subMap(account.nonce(), nonce).values();
    requireFunds(signed, earlier, account);
    PendingTransaction replaced = find(signed.sender(), nonce);
    requireCapacity(signed, replaced, earlier.size() < distance);
    if (replaced != null) {
      requireHigherFees(signed.transaction(), replaced.signed().transaction());
      remove(replaced.signed(), writes);
    }
    PendingTransaction waiting = new PendingTransaction(signed, nowMs, size.changes());
    resize(1, signed, writes);
    index(waiting);
    Key key = keys.waiting(signed.sender(), nonce);
    writes.set(key, waiting.encoded());
    writes.set(keys.location(signed.hash()), keys.relative(key));
  }

  private static void requireFunds(
      SignedTransaction signed, Collection<PendingTransaction> earlier, Account account) {
    BigInteger cost = signed.transaction().maxCost();
    for (PendingTransaction waiting : earlier) {
      cost = cost.add(waiting.signed().transaction().maxCost());
    }
    if (cost.compareTo(account.balance()) > 0) {
      throw REFUSED.because(
          "insufficient funds for gas * price + value: this transaction and %d waiting before it"
              + " may cost %d wei.",
          earlier.size(), cost);
    }
  }

  private void requireCapacity(
      SignedTransaction signed, @Nullable PendingTransaction replaced, boolean isBehindGap) {
    int share = isBehindGap ? 2 : 1;
    int moreBytes =
        signed.encoded().length() - (replaced == null ? 0 : replaced.signed().encoded().length());
    if ((replaced == null && size.count() >= bounds.maxCount() / share)
        || (moreBytes > 0 && size.bytes() + moreBytes > bounds.maxBytes() / share)) {
      throw ChainException.Kind.MEMPOOL_FULL.because(
          "The mempool is full, with %d transactions of %d bytes. %s",
          size.count(),
          size.bytes(),
          isBehindGap ? "Send the lower nonces first." : "Try again after the next block.");
    }
  }

  private static void requireHigherFees(Transaction next, Transaction replaced) {
    if (next.maxFeePerGas().equals(replaced.maxFeePerGas())
        || !outbids(next.maxFeePerGas(), replaced.maxFeePerGas())
        || !outbids(next.maxPriorityFeePerGas(), replaced.maxPriorityFeePerGas())) {
      throw REFUSED.because(
          "replacement transaction underpriced: another one waits with nonce %d. Raise both fees by"
              + " %d %%.",
          next.nonce(), REPLACEMENT_PERCENT - 100);
    }
  }

  private static boolean outbids(BigInteger fee, BigInteger before) {
    return fee.compareTo(
            before
                .multiply(BigInteger.valueOf(REPLACEMENT_PERCENT))
                .divide(BigInteger.valueOf(100)))
        >= 0;
  }

  /** Removes a transaction that waits. */
  void remove(SignedTransaction signed, ChainWriteBatch writes) {
    long nonce = signed.transaction().nonce();
    resize(-1, signed, writes);
    NavigableMap<Long, PendingTransaction> ofSender = of(signed.sender());
    ofSender.remove(nonce);
    if (ofSender.isEmpty()) {
      bySender.remove(signed.sender());
    }
    writes.set(keys.waiting(signed.sender(), nonce), null);
    writes.set(keys.location(signed.hash()), null);
  }

  /**
   * Returns up to {@code limit} transactions that can run in the returned order. They are ordered
   * by nonce, then by highest tip, then by arrival.
   */
  List<SignedTransaction> runnable(ChainView chain, int limit) {
    BigInteger baseFee = chain.nextBaseFee();
    Comparator<PendingTransaction> byPrice =
        Comparator.comparing(waiting -> waiting.signed().transaction().gasPrice(baseFee));
    PriorityQueue<PendingTransaction> firsts =
        new PriorityQueue<>(byPrice.reversed().thenComparingLong(PendingTransaction::sequence));
    bySender.keySet().forEach(sender -> offer(firsts, sender, chain.account(sender).nonce()));
    List<SignedTransaction> chosen = new ArrayList<>();
    while (chosen.size() < limit && !firsts.isEmpty()) {
      PendingTransaction next = firsts.remove();
      chosen.add(next.signed());
      offer(firsts, next.signed().sender(), next.nonce() + 1);
    }
    return chosen;
  }

  private void offer(Collection<PendingTransaction> firsts, Address sender, long nonce) {
    PendingTransaction waiting = find(sender, nonce);
    if (waiting != null) {
      firsts.add(waiting);
    }
  }

  /**
   * Returns the transactions that have waited too long for a missing nonce, or whose nonce has
   * already been used.
   */
  List<SignedTransaction> expired(ChainView chain, long nowMs) {
    List<SignedTransaction> expired = new ArrayList<>();
    bySender.forEach(
        (sender, ofSender) -> {
          long next = chain.account(sender).nonce();
          for (PendingTransaction waiting : ofSender.values()) {
            if (waiting.nonce() == next) {
              next++;
            } else if (waiting.nonce() < next
                || nowMs - waiting.arrivalMs() > bounds.expiry().toMillis()) {
              expired.add(waiting.signed());
            }
          }
        });
    return expired;
  }

  /** Returns all transactions, grouped by sender and ordered by nonce. */
  List<SignedTransaction> all() {
    return bySender.values().stream()
        .flatMap(ofSender -> ofSender.values().stream())
        .map(PendingTransaction::signed)
        .toList();
  }

  @Nullable PendingTransaction find(Address sender, long nonce) {
    return of(sender).get(nonce);
  }

  private NavigableMap<Long, PendingTransaction> of(Address sender) {
    return bySender.getOrDefault(sender, Collections.emptyNavigableMap());
  }

  private void index(PendingTransaction waiting) {
    bySender
        .computeIfAbsent(waiting.signed().sender(), _ -> new TreeMap<>())
        .put(waiting.nonce(), waiting);
  }

  private void resize(int sign, SignedTransaction signed, ChainWriteBatch writes) {
    size = size.plus(sign, signed);
    writes.set(keys.mempoolSize(), size.encoded());
  }
}
