package io.varve.mvcc.read;

import io.varve.model.Key;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.LogPage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log of some keys without the commits that only extended their expiries. Thread-safe.
 */
record RenewalFilter(Snapshot snapshot, SnapshotRegistry registry) {
  private static final int COMMITS_PER_STEP = 1_000;

  /** The hidden versions after which a page ends, even if it is empty. */
  private static final int MAX_HIDDEN_VERSIONS = 5_000;

  LogPage page(KeyRanges keys, long before, int limit) {
    List<LogPage.Item> shown = new ArrayList<>();
    int hidden = 0;
    LogPage page = snapshot.log(keys, before, limit);
    while (true) {
      int hiddenBefore = hidden;
      for (LogPage.Item commit : page.commits()) {
        if (shown.size() == limit || hidden >= MAX_HIDDEN_VERSIONS) {
          return new LogPage(shown, new Revision(commit.revision().value() + 1), page.prunedTo());
        } else if (onlyRenews(commit)) {
          hidden += commit.writes().size();
        } else {
          shown.add(commit);
        }
      }
      if (page.next() == null || hidden == hiddenBefore || !shown.isEmpty()) {
        return new LogPage(shown, page.next(), page.prunedTo());
      }
      page = snapshot.log(keys, page.next().value(), COMMITS_PER_STEP);
    }
  }

  private boolean onlyRenews(LogPage.Item commit) {
    return !commit.more()
        && commit.writes().stream()
            .allMatch(write -> !write.deleted() && renews(write.key(), commit.revision().value()));
  }

  private boolean renews(Key key, long revision) {
    Value written = valueBelow(key, revision + 1);
    if (written == null || written.expiresAtMs() == Value.NEVER) {
      return false;
    }
    Value earlier = valueBelow(key, revision);
    // Last: below the safe point, another value may have been removed from between the two.
    return earlier != null
        && written.extendsExpiryOf(earlier)
        && registry.safePoints().byKey().get(key) < revision;
  }

  private @Nullable Value valueBelow(Key key, long revision) {
    List<HistoryEntry> found = snapshot.historyBefore(revision, key, 1, 1);
    return found.isEmpty() ? null : found.getFirst().value();
  }
}
