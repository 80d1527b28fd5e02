package io.varve.mvcc;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.model.HistoryErrors;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.history.Attribution;
import io.varve.model.history.Hold;
import io.varve.model.history.Provenance;
import io.varve.mvcc.erasure.ErasureLedger;
import io.varve.mvcc.erasure.ErasureSurvey;
import io.varve.mvcc.recovery.RestorePreparer;
import io.varve.mvcc.recovery.WarningNames;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionWalk;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the erasures of its {@link ErasureLedger} in a restored store, before that store serves.
 * An erased value that would be current is deleted by a commit first. Used once, by one thread.
 */
public final class ErasureReplay {
  private static final int DELETES_PER_COMMIT = 1_000;

  /** Into how many erasures one erasure may be split. Each costs a flush and a compaction. */
  private static final int MAX_PARTS = 100;

  private final LogImport target;
  private final MvccStore store;
  private final StorageService storage;
  private final long timeMs;
  private final List<Write> deletes = new ArrayList<>();
  private final WarningNames absent = new WarningNames();
  private final WarningNames doubtful = new WarningNames();
  private final WarningNames unseen = new WarningNames();
  private final WarningNames bystanders = new WarningNames();
  private final WarningNames tags = new WarningNames();
  private final List<LogRecord.ErasureOrder> orders = new ArrayList<>();
  private long lastAssigned;

  /** The last revision that supersedes a version which the current erasure removes, or 0. */
  private long upTo;

  private ErasureReplay(LogImport target, StorageService storage) {
    this.target = target;
    this.store = target.store();
    this.storage = storage;
    this.lastAssigned = new StoreMeta(storage).ceiling().revision();
    this.timeMs =
        Math.max(store.clock().millis(), store.replica().timeMsOf(store.visible().value()));
  }

  /**
   * Repeats the erasures in a copy that {@link RestorePreparer} has prepared. Returns what the
   * operator must know.
   *
   * @param copy opens the copy; it is closed when this method returns
   * @param scratch a directory for files that are of no use afterwards
   */
  public static List<String> run(Supplier<StorageService> copy, Path scratch, InstantSource clock) {
    List<String> warnings;
    String replacedLog;
    try (StorageService storage = copy.get()) {
      replacedLog = new StoreMeta(storage).replacedLog();
      try (var target = new LogImport(storage, scratch, clock)) {
        warnings = new ErasureReplay(target, storage).repeatAll();
      }
    }
    try (StorageService storage = copy.get()) {
      new StoreMeta(storage).resetLog(RestorePreparer.lastAssigned(storage), replacedLog);
    }
    return warnings;
  }

  private List<String> repeatAll() {
    List<KeyRange> repeated = new ArrayList<>();
    for (ErasureLedger.Known erasure : new ErasureLedger(storage).list()) {
      upTo = 0;
      var parts = new Parts(erasure.range());
      new VersionWalk(new VersionTables(storage), erasure.range())
          .forEach(
              version ->
                  parts.add(
                      version.key(),
                      judge(erasure, version),
                      !version.isNewest() && !erasure.follows(version.revision())));
      commitDeletes();
      if (upTo > 0) {
        parts.end().forEach(this::order);
        repeated.add(erasure.range());
      }
    }
    // Last, because it changes the ledger.
    target.removeErasedVersions();
    List<String> warnings = new ArrayList<>();
    if (!repeated.isEmpty()) {
      warnings.add(
          "The restore has repeated the erasures of "
              + HistoryErrors.describe(KeyRanges.of(repeated))
              + ".");
    }
    absent.warn(
        warnings,
        "These keys are absent, because their values were erased: %s. Write them again if you need"
            + " them; varve log lists all.");
    doubtful.warn(
        warnings,
        "These keys may have a value that was erased: %s. Check them, and run varve erase again.");
    unseen.warn(
        warnings,
        "These keys lie in an erased range, but stay, because their values were not in the store"
            + " when the range was last erased: %s. If they must go too, run varve erase again.");
    bystanders.warn(
        warnings, "These keys may have lost old versions that no erasure had removed: %s.");
    tags.warn(warnings, "These tags refuse the erased keys: %s.");
    return warnings;
  }

  /** Returns whether the erasure has removed a version. */
  private boolean judge(ErasureLedger.Known erasure, VersionWalk.Version version) {
    if (version.isDelete() || version.revision() > erasure.upTo()) {
      return false;
    }
    if (!erasure.follows(version.revision())) {
      if (version.isNewest()) {
        unseen.add(version.key());
      }
      return false;
    }
    if (new ErasureLedger(storage).wasSpared(erasure, version)) {
      return false;
    }
    if (!erasure.knowsSpared() && !erasure.follows(version.successor())) {
      doubtful.add(version.key());
      return false;
    } else if (!version.isNewest()) {
      upTo = Math.max(upTo, version.successor());
    } else {
      absent.add(version.key());
      deletes.add(new Write(version.key(), null));
      if (deletes.size() == DELETES_PER_COMMIT) {
        commitDeletes();
      }
    }
    return true;
  }

  private void commitDeletes() {
    if (!deletes.isEmpty()) {
      var why = new Attribution(null, "The restored values were erased");
      upTo = ++lastAssigned;
      target.apply(
          new Commit(
              upTo, previous(), timeMs, new Provenance(null, null, why), List.copyOf(deletes)));
      deletes.clear();
    }
  }

  /** Orders an erasure that waits for nothing, since not even a hold may show the values again. */
  private void order(KeyRange range) {
    // The ledger also has the repetitions of earlier restores, which would double each time.
    if (orders.stream()
        .anyMatch(done -> done.upTo() >= upTo && KeyRanges.of(done.range()).cover(range))) {
      return;
    }
    var _ = store.flush();
    for (Hold hold :
        new ErasureSurvey(new VersionTables(storage), range, upTo, store.holds().all())
            .affected()) {
      if (hold.tag() != null) {
        tags.add(hold.tag().name());
      }
      target.apply(
          new LogRecord.HoldChange(
              ++lastAssigned, previous(), timeMs, hold.id(), hold.without(KeyRanges.of(range))));
    }
    orders.add(new LogRecord.ErasureOrder(++lastAssigned, previous(), timeMs, range, upTo));
    target.apply(orders.getLast());
  }

  private long previous() {
    return store.visible().value();
  }

  /**
   * Splits an erased range at the keys that lose nothing, but have old versions which the erasing
   * store never had. Such versions exist in a store that an earlier restore has replaced.
   */
  private final class Parts {
    private final List<KeyRange> parts = new ArrayList<>();
    private KeyRange rest;
    private boolean isRestErased;
    private @Nullable Key key;
    private boolean isKeyErased;
    private boolean hasKeyOwnPast;

    Parts(KeyRange range) {
      rest = range;
    }

    void add(Key next, boolean isErased, boolean isOwnPast) {
      if (!next.equals(key)) {
        endKey();
        key = next;
        isKeyErased = false;
        hasKeyOwnPast = false;
      }
      isKeyErased |= isErased;
      isRestErased |= isErased;
      hasKeyOwnPast |= isOwnPast;
    }

    private void endKey() {
      if (key == null || !hasKeyOwnPast || isKeyErased) {
        return;
      }
      if (isRestErased && parts.size() == MAX_PARTS - 1) {
        bystanders.add(key);
        return;
      }
      if (isRestErased) {
        parts.add(new KeyRange(rest.start(), key));
      }
      rest = rest.after(key, false);
      isRestErased = false;
    }

    List<KeyRange> end() {
      endKey();
      if (isRestErased) {
        parts.add(rest);
      }
      return parts;
    }
  }
}
