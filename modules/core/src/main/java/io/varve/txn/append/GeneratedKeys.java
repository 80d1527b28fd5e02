package io.varve.txn.append;

import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.memtable.PreparedWrites;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.RevisionKey;
import io.varve.model.ScanOptions;
import io.varve.model.StoreErrors;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.read.Snapshot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Generates the keys of one commit, each above all keys of the same form and prefix (see {@link
 * RevisionKey}). Used by one thread.
 */
public final class GeneratedKeys {
  /*
   * The highest key of each prefix is looked up in the snapshot, and then in the commits that came
   * since, the last of them under the commit lock. So producers need not conflict with each other.
   *
   * The idempotency records of a commit are encoded before its keys are known. Where the keys
   * cannot be told from such a record and the revision, the keys are stored in a further record,
   * which is named after the first record, so that the slot of a client has at most one such
   * record:
   *
   *   | for each key: length, 4 bytes | key |
   */

  private static final ScanOptions LAST = new ScanOptions(1, Long.MAX_VALUE, true, true);
  private static final ScanOptions LAST_PAGE = new ScanOptions(1000, 4 << 20, true, true);

  private final List<Key> pending;
  private final boolean isAlwaysStored;
  private final HighestKeyCache cache;

  /** The prefixes whose lookup was slow. */
  private final Set<Key> toCache = new HashSet<>();

  /** For each prefix, a key that the next generated key must exceed. */
  private final Map<Key, Key> highest = new HashMap<>();

  private List<Key> generated = List.of();

  /**
   * Looks up the highest keys.
   *
   * @param changes the writes of the commit, whose pending writes begin with those of the {@code
   *     pending} keys
   * @param isAlwaysStored whether the idempotency records of the commit do not name the prefixes
   */
  public GeneratedKeys(
      List<Key> pending,
      WriteSet changes,
      Snapshot snapshot,
      HighestKeyCache cache,
      boolean isAlwaysStored) {
    this.cache = cache;
    this.pending = pending;
    this.isAlwaysStored = isAlwaysStored;
    pending.forEach(key -> highest.computeIfAbsent(prefix(key), of -> lookUp(of, snapshot)));
    note(changes.named());
    note(
        changes.writes().subList(changes.named().size() + pending.size(), changes.writes().size()));
  }

  private static Key prefix(Key key) {
    return Objects.requireNonNull(RevisionKey.prefixOf(key));
  }

  private Key lookUp(Key prefix, Snapshot snapshot) {
    Key cached = cache.get(prefix);
    return cached != null ? cached : highestIn(snapshot, prefix, () -> toCache.add(prefix));
  }

  /**
   * Returns the highest key of the prefix. Deleted keys count too, because a consumer may have
   * stopped at a deleted key.
   *
   * @param onOtherKeys called if keys of another form have to be skipped
   */
  private static Key highestIn(Snapshot snapshot, Key prefix, Runnable onOtherKeys) {
    Key floor = floor(snapshot, prefix);
    Key top = RevisionKey.pending(prefix, RevisionKey.MAX_NUMBER);
    KeyRange rest = new KeyRange(floor.successor(), top.successor());
    for (ScanOptions options = LAST; rest != null; options = LAST_PAGE) {
      ChangePage page = snapshot.changes(rest, Revision.ZERO, options);
      for (Change change : page.changes()) {
        if (prefix.equals(RevisionKey.prefixOf(change.key()))) {
          return change.key();
        }
      }
      rest = page.rest();
      if (rest != null) {
        onOtherKeys.run();
      }
    }
    return floor;
  }

  /** The highest key that any commit up to the snapshot can have derived from its revision. */
  private static Key floor(Snapshot snapshot, Key prefix) {
    return RevisionKey.of(prefix, snapshot.revision().value(), RevisionKey.MAX_NUMBER);
  }

  /**
   * Throws {@code MALFORMED_REQUEST} if only the commit can tell whether {@code range} contains the
   * final form of a pending key. In all other cases, the range contains the final key if and only
   * if it contains the pending key.
   */
  public static void requireInsideOrOutside(List<Key> pending, KeyRange range, Snapshot snapshot) {
    for (Key prefix : pending.stream().map(GeneratedKeys::prefix).distinct().toList()) {
      if (splits(range, floor(snapshot, prefix))) {
        Key highest = highestIn(snapshot, prefix, () -> {});
        if (highest.compareTo(RevisionKey.pending(prefix, 0)) >= 0 || splits(range, highest)) {
          throw StoreErrors.malformed(
              "deleteRange",
              "The range contains some, but not all, of the keys that this transaction may generate"
                  + " at its commit. Delete the range before the put that generates a key.");
        }
      }
    }
  }

  /**
   * Whether the range has some of the keys that may be generated after {@code key}, but not all.
   */
  private static boolean splits(KeyRange range, Key key) {
    Key first = RevisionKey.after(key);
    Key last = RevisionKey.renumber(key, RevisionKey.MAX_NUMBER);
    return range.overlaps(new KeyRange(first, last.successor()))
        && !(range.contains(first) && range.contains(last));
  }

  /** Takes account of writes that the snapshot does not have. */
  public void note(List<Write> writes) {
    HighestKeyCache.raise(highest, writes);
  }

  /** Returns the commit with its final keys. Must be called under the commit lock, once. */
  public PreparedWrites complete(PreparedWrites prepared, long revision) {
    List<Write> others = prepared.changes().named();
    List<Write> writes = new ArrayList<>(pending.size());
    List<Key> keys = new ArrayList<>(pending.size());
    boolean isStored = isAlwaysStored;
    for (Key placeholder : pending) {
      Key usual = RevisionKey.at(placeholder, revision);
      Key last = Objects.requireNonNull(highest.get(prefix(usual)));
      Key key = usual.compareTo(last) > 0 ? usual : RevisionKey.after(last);
      isStored |= !key.equals(usual);
      highest.put(prefix(key), key);
      writes.add(new Write(key, prepared.writes().get(others.size() + keys.size()).value()));
      keys.add(key);
    }
    generated = List.copyOf(keys);
    toCache.forEach(prefix -> cache.put(prefix, Objects.requireNonNull(highest.get(prefix))));
    List<IdempotencyRecord> records = new ArrayList<>(prepared.idempotencyRecords());
    if (isStored) {
      byte[] content = encode(generated);
      for (IdempotencyRecord named : prepared.idempotencyRecords()) {
        records.add(new IdempotencyRecord(idOf(named), named.keepMs(), named.account(), content));
      }
    }
    WriteSet changes = prepared.completedBy(writes).changes();
    return new PreparedWrites(changes, List.copyOf(records), prepared.coordinationRows());
  }

  /** The keys, in the order of their puts; empty until {@link #complete}. */
  public List<Key> keys() {
    return generated;
  }

  private static IdempotencyId idOf(IdempotencyRecord named) {
    return IdempotencyId.of(
        "varve", "keys generated for " + named.id().high() + ' ' + named.id().low());
  }

  private static byte[] encode(List<Key> keys) {
    int keyBytes = keys.stream().mapToInt(key -> Integer.BYTES + key.length()).sum();
    ByteBuffer content = ByteBuffer.allocate(keyBytes);
    keys.forEach(key -> content.putInt(key.length()).put(key.array()));
    return content.array();
  }

  /**
   * Returns the keys that are stored with an idempotency record. The result is empty if the commit
   * generated no keys, or if the transaction was a single request and all generated keys end with
   * the revision of the commit. Thread-safe.
   */
  public static List<Key> storedWith(MvccStore store, CommittedIdempotencyRecord named) {
    CommittedIdempotencyRecord stored = store.idempotency().find(idOf(named.record()));
    if (stored == null || stored.revision() != named.revision()) {
      // A stored record may also be named after the revision.
      var id = IdempotencyId.of("varve", "keys generated at " + named.revision());
      stored = store.idempotency().find(id);
    }
    ByteBuffer content = ByteBuffer.wrap(stored == null ? new byte[0] : stored.record().content());
    List<Key> keys = new ArrayList<>();
    while (content.hasRemaining()) {
      byte[] key = new byte[content.getInt()];
      content.get(key);
      keys.add(Key.wrap(key));
    }
    return List.copyOf(keys);
  }
}
