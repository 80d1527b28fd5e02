package io.varve.client;

import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.ClientSettings;
import io.varve.client.internal.http.RequestPaths;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Decides for which key an attempt of {@code transact} asks the server for a turn. Thread-safe. */
final class ContendedKeys {
  /*
   * A retry asks for a turn on the key of its conflict. That alone would waste every first attempt,
   * and first attempts would overtake the queue. The client therefore remembers a key that a
   * transaction read first, put, and conflicted on. Later transactions that begin by reading that key
   * ask for a turn at once. The key is forgotten when such a transaction does not put the key,
   * because readers need not wait for each other.
   */
  static final String KEY_HEADER = "Turn-Key";
  private static final String WAIT_HEADER = "Turn-Wait";

  /** Longer keys get no turns, because proxies limit the size of headers. */
  private static final int MAX_KEY_BYTES = 1024;

  private static final int SLOTS = 256;
  private static final Duration MEMORY = Duration.ofSeconds(10);

  /** The remembered keys by their hash. A key replaces any other key in its slot. */
  private final AtomicReferenceArray<@Nullable Contended> slots = new AtomicReferenceArray<>(SLOTS);

  private final Map<String, Contended> byLabel = new ConcurrentHashMap<>();

  /** The conflict of a thread's last labeled transaction, if it had one. */
  @SuppressWarnings("ThreadLocalUsage") // the keys belong to the store of one client
  private final ThreadLocal<@Nullable Retry> conflicted = new ThreadLocal<>();

  private final LongSupplier nanoTime;
  private final Duration maxWait;

  private record Retry(String label, @Nullable VarveKey key) {}

  private record Contended(VarveKey key, long conflictNanos) {}

  ContendedKeys(ClientSettings settings, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.maxWait =
        Collections.min(
            List.of(
                Duration.ofNanos(TimeUnit.NANOSECONDS.convert(settings.requestTimeout()) / 2),
                settings.conflictRetry().totalTime(),
                MEMORY));
  }

  /** Returns a tracker for the attempts of one call of {@code transact}. */
  Tracker track() {
    return new Tracker(null);
  }

  /**
   * Returns the tracker of a transaction that its caller retries. Transactions with one label count
   * as attempts at the same work: after a conflict on a key, they take turns until one does not put
   * that key. A retry in the same thread always asks for the key of its own conflict.
   */
  Tracker track(String label) {
    Tracker tracker = new Tracker(label);
    Contended last = byLabel.get(label);
    tracker.lastConflict = last != null && isRecent(last) ? last.key() : null;
    Retry previous = conflicted.get();
    conflicted.remove();
    if (previous != null && label.equals(previous.label())) {
      tracker.lastConflict = previous.key();
    }
    return tracker;
  }

  private boolean isRecent(Contended contended) {
    return nanoTime.getAsLong() - contended.conflictNanos() < MEMORY.toNanos();
  }

  private boolean contains(VarveKey key) {
    Contended found = slots.get(slot(key));
    return found != null && found.key().equals(key) && isRecent(found);
  }

  private static int slot(VarveKey key) {
    return Math.floorMod(key.hashCode(), SLOTS);
  }

  /** Follows the attempts at one transaction. Not thread-safe. */
  final class Tracker {
    private @Nullable VarveKey lastConflict;
    private @Nullable VarveKey firstRead;
    private boolean hasPutFirstRead;
    private boolean hasPutLastConflict;
    private final @Nullable String label;

    private Tracker(@Nullable String label) {
      this.label = label;
    }

    /**
     * Returns the call that begins an attempt with the operations {@code first}, asking for a turn
     * if needed.
     */
    Call begin(Call call, List<VarveOperation> first) {
      firstRead =
          !first.isEmpty() && first.get(0) instanceof VarveOperation.Get get ? get.key() : null;
      hasPutFirstRead = false;
      VarveKey key =
          lastConflict == null && firstRead != null && contains(firstRead)
              ? firstRead
              : lastConflict;
      return key == null || key.length() > MAX_KEY_BYTES
          ? call
          : call.header(KEY_HEADER, RequestPaths.base64(key))
              .header(WAIT_HEADER, maxWait.toString());
    }

    void notePut(VarveKey key) {
      hasPutFirstRead |= key.equals(firstRead);
      hasPutLastConflict |= key.equals(lastConflict);
    }

    /** Passes the outcome of a commit on to the next transactions with the same label. */
    void noteOutcome(CommitOutcome outcome) {
      if (label == null) {
        return;
      }
      VarveKey key = hasPutLastConflict ? lastConflict : null;
      if (outcome instanceof CommitOutcome.Conflicted lost) {
        noteConflicts(lost.conflicts());
        key = lastConflict;
        conflicted.set(new Retry(label, key));
      } else {
        end();
      }
      if (key == null) {
        byLabel.remove(label);
      } else {
        if (byLabel.size() >= SLOTS) {
          byLabel.clear();
        }
        byLabel.put(label, new Contended(key, nanoTime.getAsLong()));
      }
    }

    void noteConflicts(List<CommitOutcome.Conflict> conflicts) {
      lastConflict = conflicts.isEmpty() ? null : conflicts.get(0).key();
      if (hasPutFirstRead && lastConflict != null && lastConflict.equals(firstRead)) {
        slots.set(slot(lastConflict), new Contended(lastConflict, nanoTime.getAsLong()));
      }
    }

    /** Notes that the last attempt has ended, with any outcome. */
    void end() {
      if (!hasPutFirstRead && firstRead != null && contains(firstRead)) {
        slots.set(slot(firstRead), null);
      }
    }
  }
}
