package io.varve.spring.listener;

import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.VarveScan;
import io.varve.client.lock.HeldLock;
import io.varve.client.lock.VarveLock;
import io.varve.client.watch.VarveWatch;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import io.varve.spring.VarveTemplate;
import io.varve.spring.VarveTransactionManager;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.transaction.support.TransactionTemplate;

/** The thread of a {@link VarveChangeListener}. */
final class ProjectionThread extends ListenerThreads {
  /*
   * The key of the listener holds "POSITION PREFIX". A rebuild deletes the key in its first commit
   * and writes it in its last, so a rebuild that is interrupted begins anew.
   *
   * After any failure but a conflict, the thread gives up its lock, and then starts from the stored
   * position. Each commit is fenced, so one whose outcome was unknown cannot arrive after that.
   */
  private static final Pattern STORED = Pattern.compile("(?s)(\\w+-(\\d{1,18})) (.*)");

  /** A larger commit causes a rebuild, because its projection might not fit a transaction. */
  private static final int MAX_CHANGES = 10_000;

  /**
   * How far other keys may advance the store before the position is stored without a change. An old
   * position would be pruned, and storing each one would keep an idle store busy.
   */
  private static final long MAX_REVISIONS_BEHIND = 1_000;

  private static final Set<String> CANNOT_FOLLOW =
      Set.of(
          VarveProblem.REVISION_PRUNED, VarveProblem.REVISION_LOST, VarveProblem.COMMIT_TOO_LARGE);

  private final VarveClient client;
  private final VarveLock lock;
  private final Projection projection;
  private final VarveTemplate template;
  private final TransactionTemplate transactions;

  /** The value of the listener's key as this thread has read or written it. */
  private @Nullable String stored;

  private long storedRevision;

  ProjectionThread(VarveClient client, VarveLock lock, Projection projection) {
    super(projection.name(), 1);
    this.client = client;
    this.lock = lock;
    this.projection = projection;
    this.template = new VarveTemplate(client);
    this.transactions =
        new TransactionTemplate(
            new VarveTransactionManager(client), ListenerMethod.transaction(projection.name()));
  }

  @Override
  void handleNext() throws InterruptedException {
    try (HeldLock held = lock.acquire()) {
      stored = readStored();
      String position = storedPosition();
      if (position != null) {
        follow(held, Stream.empty(), position);
      }
      while (!isStopped()) {
        rebuild(held);
      }
    }
  }

  private @Nullable String readStored() {
    return template.get(projection.name()).map(VarveEntry::text).orElse(null);
  }

  /** Returns null if no position is stored for the prefix. */
  private @Nullable String storedPosition() {
    if (stored == null) {
      return null;
    }
    Matcher parts = STORED.matcher(stored);
    if (!parts.matches()) {
      throw new IllegalStateException("Its key holds other data. Give the listener another name.");
    }
    storedRevision = Long.parseLong(parts.group(2));
    return projection.prefix().equals(parts.group(3)) ? parts.group(1) : null;
  }

  /**
   * Reads the keys at a revision, and then follows their changes. The snapshot of a watch would
   * omit the expired keys, whose values later changes report as previous values.
   */
  private void rebuild(HeldLock held) throws InterruptedException {
    WatchEvent.ResumePoint now = currentPosition();
    Stream<WatchEvent> entries =
        client.at(now.revision()).scan(source()).map(WatchEvent.SnapshotEntry::new);
    Stream<WatchEvent> start = Stream.of(new WatchEvent.SnapshotStart());
    follow(held, Stream.concat(start, Stream.concat(entries, Stream.of(now))), now.position());
  }

  private WatchEvent.ResumePoint currentPosition() {
    try (WatchStream events = client.watch(VarveScan.key(projection.name())).snapshot().open()) {
      while (true) {
        if (events.next() instanceof WatchEvent.SnapshotEnd end) {
          return end;
        }
      }
    }
  }

  private VarveScan source() {
    return VarveScan.prefix(projection.prefix());
  }

  /** Applies {@code first} and the later changes, until the listener stops or must rebuild. */
  private void follow(HeldLock held, Stream<WatchEvent> first, String position)
      throws InterruptedException {
    VarveWatch watch = client.watch(source()).after(position).previous(true);
    try (var batches = new WatchBatches(first.iterator(), watch.open())) {
      while (!isStopped()) {
        List<WatchEvent> batch = batches.take();
        if (batch.stream().anyMatch(ProjectionThread::needsRebuild)) {
          return;
        }
        if (batch.stream().anyMatch(this::isWorthACommit)) {
          commit(held, batch);
        }
      }
    } catch (VarveException e) {
      if (!CANNOT_FOLLOW.contains(e.code())) {
        throw e;
      }
    }
  }

  /** Whether the event does not tell each changed key with its previous value, or is too large. */
  private static boolean needsRebuild(WatchEvent event) {
    return event instanceof WatchEvent.Commit commit
        && (!commit.deletedRanges().isEmpty()
            || commit.changes().size() > MAX_CHANGES
            || commit.changes().stream()
                .map(WatchEvent.Change::previous)
                .anyMatch(previous -> previous != null && previous.value() == null));
  }

  private boolean isWorthACommit(WatchEvent event) {
    return !(event instanceof WatchEvent.Progress progress)
        || progress.revision() - storedRevision >= MAX_REVISIONS_BEHIND;
  }

  private void commit(HeldLock held, List<WatchEvent> batch) {
    if (batch.stream().anyMatch(WatchEvent.SnapshotStart.class::isInstance)) {
      LOG.info("Rebuilding %s from %s.".formatted(projection.name(), projection.prefix()));
    }
    // A batch that ends within a snapshot has no position.
    var end = batch.get(batch.size() - 1) instanceof WatchEvent.ResumePoint point ? point : null;
    String next = end == null ? null : end.position() + ' ' + projection.prefix();
    while (begin(held::close)) {
      try {
        transactions.executeWithoutResult(status -> write(held, batch, next));
        stored = next;
        if (end != null) {
          storedRevision = end.revision();
          noteRecovery();
        }
        return;
      } catch (OptimisticLockingFailureException e) {
        LOG.debug("The listener " + projection.name() + " has conflicted, and runs again.", e);
      } finally {
        finish();
      }
    }
  }

  private void write(HeldLock held, List<WatchEvent> batch, @Nullable String next) {
    if (!Objects.equals(readStored(), stored)) {
      throw new IllegalStateException("Someone else has changed its position.");
    }
    template.execute(
        transaction -> {
          held.fence(transaction);
          return null;
        });
    batch.forEach(projection::apply);
    if (next == null) {
      template.delete(projection.name());
    } else {
      template.put(projection.name(), next);
    }
  }

  @Override
  void warn(RuntimeException failure) {
    LOG.warn(
        "The listener %s cannot go on; retrying until it works.".formatted(projection.name()),
        failure);
  }
}
