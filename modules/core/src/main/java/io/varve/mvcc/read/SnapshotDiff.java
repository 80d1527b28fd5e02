package io.varve.mvcc.read;

import io.varve.model.Entry;
import io.varve.model.HistoryErrors;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.Value;
import io.varve.model.history.Attribution;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import io.varve.model.history.DiffPage;
import io.varve.model.history.Difference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the stored keys of two open snapshots, including expired keys. An expiry counts as a
 * difference only once the delete of the key is committed. Thread-safe.
 */
public final class SnapshotDiff {
  private static final int MAX_CACHED_COMMITS = 100_000;

  private final Snapshot from;
  private final Snapshot to;

  /** Selects the commits whose changes count, or null if all count. */
  private final @Nullable LongPredicate isSelected;

  /**
   * The revision from which on the comparison needs every version. The snapshots keep only their
   * own versions, and not those that other commits have written between the selected commits.
   */
  private final long completeFrom;

  /**
   * Compares two snapshots. The comparison finds no differences unless {@code from} is the earlier
   * snapshot.
   */
  public SnapshotDiff(Snapshot from, Snapshot to) {
    this(from, to, null, Long.MAX_VALUE);
  }

  private SnapshotDiff(
      Snapshot from, Snapshot to, @Nullable LongPredicate isSelected, long completeFrom) {
    this.isSelected = isSelected;
    this.completeFrom = completeFrom;
    this.from = from.asOf(Value.NEVER);
    this.to = to.asOf(Value.NEVER);
  }

  /**
   * Returns the changes of only those commits in between that have the author and the message of
   * the last commit. A key's difference leads from the last value that another commit has left to
   * the last value that these commits have written. Throws MALFORMED_REQUEST unless these include
   * {@code first}, and have a message.
   */
  public SnapshotDiff ofCommitsLike(Revision first) {
    Attribution last = to.attributionOf(to().value());
    if (last == null || last.message() == null || !last.equals(to.attributionOf(first.value()))) {
      throw HistoryErrors.unrelatedCommits(first, to());
    }
    Map<Long, Boolean> known = new ConcurrentHashMap<>();
    LongPredicate selects =
        revision -> {
          if (known.size() == MAX_CACHED_COMMITS) {
            known.clear();
          }
          return known.computeIfAbsent(revision, _ -> last.equals(to.attributionOf(revision)));
        };
    long beforeOthers =
        LongStream.range(first.value(), to().value())
            .filter(revision -> !selects.test(revision + 1))
            .findFirst()
            .orElse(Long.MAX_VALUE);
    return new SnapshotDiff(from, to, selects, beforeOthers);
  }

  public Revision from() {
    return from.revision();
  }

  public Revision to() {
    return to.revision();
  }

  /** Returns the keys that can be compared, because prune has left the versions that this needs. */
  public KeyRanges exactKeys() {
    return from.exactKeys()
        .intersection(to.exactKeys())
        .intersection(to.completeFrom(completeFrom));
  }

  /** Throws REVISION_PRUNED unless these keys are among the {@link #exactKeys}. */
  public void requireExact(KeyRanges keys) {
    from.requireExact(keys);
    to.requireExact(keys);
    to.requireCompleteFrom(completeFrom, keys);
  }

  /** Compares like {@link #page}, but skips the keys that are pruned in either state. */
  public DiffPage retainedPage(KeyRange range, int limit, long maxBytes) {
    List<KeyRange> retained = exactKeys().within(range);
    for (int i = 0; i < retained.size(); i++) {
      DiffPage page = page(retained.get(i), limit, maxBytes);
      if (page.rest() != null || !page.differences().isEmpty()) {
        KeyRange next =
            page.rest() == null && i + 1 < retained.size() ? retained.get(i + 1) : page.rest();
        return new DiffPage(
            page.differences(), next == null ? null : new KeyRange(next.start(), range.end()));
      }
    }
    return new DiffPage(List.of(), null);
  }

  /**
   * Compares the first {@code limit} keys of {@code range} that were written in between, and stops
   * early once it has read {@code maxBytes}. Throws REVISION_PRUNED unless the range can be read in
   * both snapshots.
   */
  public DiffPage page(KeyRange range, int limit, long maxBytes) {
    from.requireExact(range);
    if (range.isSingle()
        && isSelected == null
        && from().compareTo(to()) < 0) { // needs no search for the keys that were written
      to.requireExact(range);
      Entry before = from.get(range.first());
      Entry after = to.get(range.first());
      boolean isSame = Objects.equals(value(before), value(after));
      return new DiffPage(
          isSame ? List.of() : List.of(new Difference(range.first(), before, after)), null);
    }
    ChangePage written =
        to.changedKeys(range, from(), new ScanOptions(limit, maxBytes, false, true));
    DiffPage page = to.read(() -> compare(written, range, maxBytes));
    // Last, because prune may run meanwhile.
    to.requireCompleteFrom(completeFrom, KeyRanges.of(range));
    return page;
  }

  private DiffPage compare(ChangePage written, KeyRange range, long maxBytes) {
    List<Difference> differences = new ArrayList<>();
    long bytes = 0;
    try (LatestVersionCheck versions = from.checkVersions(range)) {
      for (Change change : written.changes()) {
        Key key = change.key();
        if (bytes >= maxBytes) {
          return new DiffPage(differences, new KeyRange(key, range.end()));
        }
        Difference found =
            isSelected == null ? both(versions, key) : selected(versions, key, isSelected);
        Entry before = resolved(found.before());
        Entry after = resolved(found.after());
        bytes += key.length() + length(before) + length(after);
        if (!Objects.equals(value(before), value(after))) {
          differences.add(new Difference(key, before, after));
        }
      }
    }
    return new DiffPage(differences, written.rest());
  }

  /** Reads the later version first, because the earlier one follows it in the tables. */
  private Difference both(LatestVersionCheck versions, Key key) {
    Entry after = LatestVersionCheck.entryOf(versions.version(key, to().value()));
    return new Difference(key, versions.stored(key), after);
  }

  /** Walks back to the newest selected version of a key, and on to the version that preceded. */
  private Difference selected(LatestVersionCheck versions, Key key, LongPredicate selects) {
    Change written = null;
    Change version = versions.version(key, to().value());
    while (version != null && version.revision().compareTo(from()) > 0) {
      long revision = version.revision().value();
      if (selects.test(revision)) {
        written = written == null ? version : written;
      } else if (written != null) {
        break;
      }
      version = versions.version(key, revision - 1);
    }
    return new Difference(
        key,
        written == null ? null : LatestVersionCheck.entryOf(version),
        LatestVersionCheck.entryOf(written));
  }

  private @Nullable Entry resolved(@Nullable Entry stored) {
    return stored == null
        ? null
        : new Entry(stored.key(), to.resolve(stored.key(), stored.value()), stored.revision());
  }

  private static @Nullable Value value(@Nullable Entry entry) {
    return entry == null ? null : entry.value();
  }

  private static long length(@Nullable Entry entry) {
    return entry == null ? 0 : entry.value().length();
  }
}
