package io.varve.bench.soak.invariants;

import io.varve.bench.soak.store.Change;
import io.varve.bench.soak.store.StoredEntry;
import io.varve.bench.soak.store.Version;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Keys that one worker alone writes, so it knows exactly what they hold, which revisions they have
 * and what they held before. Does no work itself: it is told what was written, and judges what was
 * read.
 */
public final class OwnedKeys {
  /** Versions of a key that are remembered; fewer than a store keeps in any case. */
  private static final int REMEMBERED = 8;

  private final WrongResponses wrong;
  private final SequencedMap<String, Line> lines = new LinkedHashMap<>();

  /** A version that is known to be, or to have been, there. */
  public record Known(long revision, @Nullable String value, long ackedNanos) {}

  /** What is known of one key. */
  private static final class Line {
    /** Newest first. */
    private final Deque<Known> versions = new ArrayDeque<>();

    /** A write of which nobody knows whether it was done. */
    private @Nullable Change doubt;

    @Nullable Known newest() {
      return versions.peekFirst();
    }

    @Nullable String value() {
      Known newest = newest();
      return newest == null ? null : newest.value();
    }

    void add(Known version) {
      versions.addFirst(version);
      if (versions.size() > REMEMBERED) {
        versions.removeLast();
      }
      doubt = null;
    }
  }

  public OwnedKeys(List<String> keys, WrongResponses wrong) {
    this.wrong = wrong;
    keys.forEach(key -> lines.put(key, new Line()));
  }

  /** All of them, in order. */
  SequencedCollection<String> keys() {
    return lines.sequencedKeySet();
  }

  private Line line(String key) {
    return Objects.requireNonNull(lines.get(key), key);
  }

  /** Whether the key holds a value, as far as is known. */
  public boolean isPresent(String key) {
    return line(key).value() != null;
  }

  /** What is known of the key's past, newest first. */
  public List<Known> past(String key) {
    return List.copyOf(line(key).versions);
  }

  /** These writes are acknowledged, as one commit. */
  public void acknowledged(List<Change> changes, long revision, long nanos) {
    for (Change change : changes) {
      Line line = line(change.key());
      if (line.doubt != null) {
        line.versions.clear(); // nobody will know whether a version lies between
      }
      line.add(new Known(revision, valueOf(change), nanos));
    }
  }

  /** Nobody knows whether these writes were done. */
  public void inDoubt(List<Change> changes) {
    changes.forEach(change -> line(change.key()).doubt = change);
  }

  private static @Nullable String valueOf(Change change) {
    return switch (change) {
      case Change.Put put -> put.value();
      case Change.Delete _ -> null;
    };
  }

  /** The newest state of the key was read. */
  public void check(String key, @Nullable StoredEntry found, long nanos) {
    Line line = line(key);
    if (isAsKnown(line.newest(), found)) {
      line.doubt = null; // it was not done
    } else if (line.doubt != null && isAs(line.doubt, line.newest(), found)) {
      adopt(line, found, nanos);
    } else {
      wrong.add("own write not read", key + " should be " + text(line.newest()) + ", is " + found);
    }
  }

  private static boolean isAsKnown(@Nullable Known newest, @Nullable StoredEntry found) {
    if (newest == null || newest.value() == null) {
      return found == null;
    }
    return found != null
        && found.revision() == newest.revision()
        && found.value().equals(newest.value());
  }

  private static boolean isAs(Change doubt, @Nullable Known newest, @Nullable StoredEntry found) {
    return switch (doubt) {
      case Change.Delete _ -> found == null;
      case Change.Put put ->
          found != null
              && found.value().equals(put.value())
              && (newest == null || found.revision() > newest.revision());
    };
  }

  /** The write in doubt was done. Of a delete nobody knows the revision, so the past is let go. */
  private static void adopt(Line line, @Nullable StoredEntry found, long nanos) {
    if (found == null) {
      line.versions.clear();
      line.doubt = null;
    } else {
      line.add(new Known(found.revision(), found.value(), nanos));
    }
  }

  /** All of the keys were read, from one newest state. */
  public void checkAll(List<StoredEntry> found, long nanos) {
    Iterator<StoredEntry> rest = found.iterator();
    StoredEntry next = rest.hasNext() ? rest.next() : null;
    for (String key : lines.keySet()) {
      boolean isThere = next != null && next.key().equals(key);
      check(key, isThere ? next : null, nanos);
      if (isThere) {
        next = rest.hasNext() ? rest.next() : null;
      }
    }
    if (next != null) {
      wrong.add("unknown entry", next + " is out of place among keys that nobody else writes");
    }
  }

  /**
   * The history of the key was read. As far back as it is known here, it must hold nothing else,
   * and lack only what prune may remove. That can leave a hole: a snapshot keeps the version that
   * it reads, and not those above it.
   *
   * @param isRecent whether what was acknowledged at that time is younger than keep-age
   */
  public void checkHistory(
      String key, List<Version> found, int promisedVersions, LongPredicate isRecent) {
    if (line(key).doubt != null) {
      return;
    }
    List<Known> known = past(key);
    Deque<Version> rest = new ArrayDeque<>(found);
    boolean isBuried = false;
    for (int i = 0; i < known.size(); i++) {
      Known expected = known.get(i);
      Version next = rest.peekFirst();
      boolean isOldTombstone = expected.value() == null && !isRecent.test(expected.ackedNanos());
      boolean isSurplus = i >= promisedVersions && !isRecent.test(known.get(i - 1).ackedNanos());
      // A tombstone goes only with all that is under it, or else that would be back.
      boolean mayBeGone = isBuried || isSurplus || (isOldTombstone && next == null);
      if (new Version(expected.revision(), expected.value()).equals(next)) {
        rest.removeFirst();
      } else if (!mayBeGone || (next != null && next.revision() >= expected.revision())) {
        wrong.add("history", key + " was " + text(expected) + " at " + i + " of " + found);
        return;
      }
      isBuried |= isOldTombstone;
    }
  }

  /** A known version was read at its own revision. */
  public void checkPast(String key, Known version, @Nullable StoredEntry found) {
    if (!isAsKnown(version, found)) {
      wrong.add("past read", key + " was " + text(version) + " then, and now is " + found);
    }
  }

  private static String text(@Nullable Known known) {
    return known == null ? "absent" : known.value() + " at " + known.revision();
  }
}
