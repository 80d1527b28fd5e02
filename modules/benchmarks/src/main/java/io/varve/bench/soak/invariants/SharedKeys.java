package io.varve.bench.soak.invariants;

import io.varve.bench.soak.store.Change;
import io.varve.bench.soak.store.KeySpan;
import io.varve.bench.soak.store.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** What all workers write: accounts, counters, pairs, and keys that anybody overwrites. */
public final class SharedKeys {
  private static final int SCANNED = 100;

  private final String auditPrefix;
  private final String blindPrefix;
  private final int blindKeys;
  private final Bank bank;
  private final Counters counters;
  private final WriteSkewPairs pairs;
  private final PastSnapshots past;
  private final RecentRevisions recent;

  /**
   * Keys below {@code prefix}.
   *
   * @param blindKeys how many that anybody overwrites
   */
  public SharedKeys(String prefix, int blindKeys, WrongResponses wrong) {
    this.auditPrefix = prefix + "shared/";
    this.blindPrefix = prefix + "blind/";
    this.blindKeys = blindKeys;
    this.bank = new Bank(auditPrefix + "bank/", wrong);
    this.counters = new Counters(auditPrefix + "counter/", wrong);
    this.pairs = new WriteSkewPairs(auditPrefix + "pair/", wrong);
    this.past = new PastSnapshots(wrong);
    this.recent = new RecentRevisions(wrong);
  }

  public Bank bank() {
    return bank;
  }

  public Counters counters() {
    return counters;
  }

  public WriteSkewPairs pairs() {
    return pairs;
  }

  public PastSnapshots past() {
    return past;
  }

  public RecentRevisions recent() {
    return recent;
  }

  /** Everything of which every state has a property. */
  public KeySpan audited() {
    return KeySpan.below(auditPrefix);
  }

  /** What must be written, as one commit, before the work begins. */
  public List<Change> opening() {
    List<Change> changes = new ArrayList<>(bank.opening());
    changes.addAll(counters.opening());
    changes.addAll(pairs.opening());
    return changes;
  }

  /**
   * All that is audited was read from one state.
   *
   * @param acknowledged increments that this state must hold
   */
  public void check(Snapshot snapshot, long[] acknowledged) {
    bank.check(snapshot);
    pairs.check(snapshot);
    counters.check(snapshot, acknowledged);
  }

  public String blindKey(RandomGenerator random) {
    return blindKey(random.nextInt(blindKeys));
  }

  private String blindKey(int number) {
    return String.format(Locale.ROOT, "%s%08d", blindPrefix, number);
  }

  public KeySpan blindSpan(RandomGenerator random) {
    int from = random.nextInt(blindKeys);
    return new KeySpan(blindKey(from), blindKey(from + SCANNED));
  }
}
