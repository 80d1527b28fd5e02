package io.varve.bench.soak.invariants;

import io.varve.bench.soak.store.Change;
import io.varve.bench.soak.store.KeySpan;
import io.varve.bench.soak.store.Snapshot;
import io.varve.bench.soak.store.StoredEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Keys that one worker loads in bulk, all with the number of the load. After a load that is
 * acknowledged all of them have it; after one that failed each has it or the one before.
 */
public final class BulkRegion {
  /** More than the first chunk takes. */
  private static final int KEYS = 2_500;

  private static final String FILLER = "-".repeat(60);

  private final String prefix;
  private final WrongResponses wrong;
  private long loaded;
  private boolean inDoubt;

  public BulkRegion(String prefix, WrongResponses wrong) {
    this.prefix = prefix;
    this.wrong = wrong;
  }

  public KeySpan span() {
    return KeySpan.below(prefix);
  }

  /** What the next load writes. */
  public List<Change> next() {
    String value = (loaded + 1) + FILLER;
    List<Change> changes = new ArrayList<>(KEYS);
    for (int i = 0; i < KEYS; i++) {
      changes.add(new Change.Put(String.format(Locale.ROOT, "%s%05d", prefix, i), value));
    }
    return changes;
  }

  public void acknowledged() {
    loaded++;
    inDoubt = false;
  }

  /** Some or all chunks of the load may be there. */
  public void failed() {
    inDoubt = true;
  }

  /** Whether a load that failed must be done again before anything can be said. */
  boolean isInDoubt() {
    return inDoubt;
  }

  /** The region was read from the newest state. */
  public void check(Snapshot snapshot) {
    long most = inDoubt ? loaded + 1 : loaded;
    boolean mayLack = loaded == 0;
    if (!mayLack && snapshot.entries().size() != KEYS) {
      wrong.add("bulk load", snapshot.entries().size() + " entries of " + KEYS);
    }
    for (StoredEntry entry : snapshot.entries()) {
      long load = Long.parseLong(entry.value().substring(0, entry.value().indexOf('-')));
      if (load < Math.max(1, loaded) || load > most) {
        wrong.add("bulk load", entry.key() + " is of load " + load + ", not " + loaded);
        return;
      }
    }
  }
}
