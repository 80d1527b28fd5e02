package io.varve.jobs;

import io.varve.checkpoint.LocalCopies;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.api.StoreException;
import io.varve.model.history.Erasure;
import io.varve.model.status.StoreState;
import io.varve.mvcc.Eraser;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.erasure.ErasureLedger;
import io.varve.store.StoreManager;
import io.varve.store.StoreSession;
import io.varve.txn.coordination.Queues;
import io.varve.txn.coordination.RestoredJobs;
import io.varve.txn.options.TransactionOptions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the erasures of the store on this node, and tells which are done on all nodes.
 * Thread-safe; one run at a time.
 */
public final class ErasureJob implements Job<Long> {
  private static final Logger log = LoggerFactory.getLogger(ErasureJob.class);

  private static final Erasure.Obstacle RUNNING =
      Erasure.Obstacle.work("This node is removing the data from its files.");

  private static final int MAX_NAMED_QUEUES = 100;

  private final StoreManager stores;
  private final ExpiryJob expiry;
  private final LocalCopies copies;
  private final Eraser.Redaction redaction;
  private final @Nullable Cluster cluster;
  private final BooleanSupplier isDiskFull;

  private volatile Progress progress = new Progress(null, 0, 0, List.of());

  /** The part of an erasure that only a node of a cluster has. */
  public interface Cluster {

    /**
     * Takes the next step to remove the entries up to an erasure from the Raft log. Returns whether
     * the entries have been removed.
     */
    boolean purge(long revision);

    /** Tells the other members the revision of the newest erasure that this node has completed. */
    void report(long erasedTo);

    /**
     * Returns the erasure revision that each other member has last reported, by member id. The
     * revision is 0 if it is unknown.
     */
    Map<String, Long> reportsOfOthers();
  }

  /**
   * The result of an order.
   *
   * @param found what the erasure has found; the old values include the jobs that it has removed
   * @param queues the first queues whose jobs stay, although the erased key or prefix names them
   */
  public record Outcome(Erasure.Ordered found, List<String> queues) {}

  /** An erasure, with the obstacles that it waits for. An erasure without obstacles is done. */
  public record Status(Erasure erasure, List<Erasure.Obstacle> obstacles) {}

  /**
   * The findings of the last run.
   *
   * @param eraser the eraser of the store that was open during the run; after a reopening, the
   *     store may be a copy from another node
   * @param erasedTo this node has no copy of the data that the erasures up to this revision cover
   * @param seen the newest erasure that was known to the run
   */
  private record Progress(
      @Nullable Eraser eraser, long erasedTo, long seen, List<Erasure.Obstacle> obstacles) {}

  /** Creates the job. A compaction needs space, so the job waits while {@code isDiskFull}. */
  public ErasureJob(
      StoreManager stores,
      ExpiryJob expiry,
      LocalCopies copies,
      Eraser.Redaction redaction,
      @Nullable Cluster cluster,
      BooleanSupplier isDiskFull) {
    this.stores = stores;
    this.expiry = expiry;
    this.copies = copies;
    this.redaction = redaction;
    this.cluster = cluster;
    this.isDiskFull = isDiskFull;
  }

  @Override
  public String name() {
    return "erase";
  }

  /**
   * Orders an erasure of the old versions in {@code range}. Throws the same errors as a commit.
   *
   * @param deletion options for a commit that deletes the keys and the jobs first, so that their
   *     current values are erased too; or null to keep the current values
   */
  public Outcome order(KeyRange range, @Nullable TransactionOptions deletion) {
    deleteExpiredKeys();
    StoreSession session = stores.current();
    long jobs = 0;
    if (deletion != null) {
      var _ =
          session
              .transactions()
              .execute(
                  deletion,
                  view -> {
                    if (range.isSingle()) {
                      view.delete(range.first());
                    } else {
                      view.deleteRange(range);
                    }
                    return true;
                  });
      jobs = session.transactions().coordinator().queues().purge(range);
    }
    List<String> queues = queuesNamedBy(range, session.transactions().coordinator().queues());
    Erasure.Ordered ofKeys = session.store().eraser().order(range);
    return new Outcome(
        new Erasure.Ordered(
            ofKeys.erasure(), ofKeys.oldValues() + jobs, ofKeys.currentValues(), ofKeys.tags()),
        queues);
  }

  /**
   * Returns the first queues with jobs whose names lie in the range. For the prefix {@code mail/},
   * the queue {@code mail} counts too, because a user may take that prefix for the queue.
   */
  private static List<String> queuesNamedBy(KeyRange range, Queues queues) {
    List<Queues.Status> found = new ArrayList<>();
    byte[] prefix = range.first().array();
    if (!range.isSingle() && prefix.length > 1 && prefix[prefix.length - 1] == '/') {
      Key folder = Key.wrap(Arrays.copyOf(prefix, prefix.length - 1));
      found.addAll(queues.list(KeyRange.single(folder), 1));
    }
    found.addAll(queues.list(range, MAX_NAMED_QUEUES - found.size()));
    return found.stream().map(queue -> queue.name().text()).toList();
  }

  /**
   * Deletes the expired keys. No reader sees an expired value, but an erasure removes the value
   * only after a delete has superseded it.
   */
  private void deleteExpiredKeys() {
    try {
      var _ = expiry.runOnce();
    } catch (StoreException e) {
      log.warn(
          "Some expired keys cannot be deleted before the erasure, and keep their values. {}",
          e.detail());
    }
  }

  /**
   * Takes the steps that are possible now. Returns the revision of the newest erasure that this
   * node has completed.
   */
  @Override
  public Long runOnce() {
    Eraser eraser = stores.latest().store().eraser();
    long newest = eraser.newest();
    long before = progressOf(eraser).erasedTo;
    if (before >= newest || !isOpen()) {
      return before;
    }
    try {
      progress = advance(eraser, before, newest);
    } catch (StoreException e) {
      progress =
          new Progress(
              eraser,
              before,
              newest,
              List.of(
                  Erasure.Obstacle.work(
                      "The last attempt failed, and is repeated. " + e.detail())));
      throw e;
    }
    if (cluster != null) {
      cluster.report(progress.erasedTo);
    }
    if (progress.erasedTo > before) {
      log.info(
          "This node has removed all its copies of the data that the erasures up to"
              + " revision {} cover",
          progress.erasedTo);
    }
    return progress.erasedTo;
  }

  private boolean isOpen() {
    return stores.state() == StoreState.OPEN || stores.state() == StoreState.FOLLOWING;
  }

  private Progress progressOf(Eraser eraser) {
    Progress known = progress;
    return known.eraser == eraser ? known : new Progress(eraser, 0, 0, List.of());
  }

  private Progress advance(Eraser eraser, long before, long newest) {
    stores.latest().pageSnapshots().endBefore(newest); // an abandoned scan must not delay it
    List<Erasure.Obstacle> obstacles =
        new ArrayList<>(
            isDiskFull.getAsBoolean() && eraser.erasedTo() < newest
                ? List.of(
                    Erasure.Obstacle.work(
                        "The disk is too full to rewrite files. Free disk space."))
                : eraser.advance(redaction));
    long inStore = eraser.erasedTo(); // before the copies are listed: a later copy is clean
    boolean isRaftLogClean = cluster == null || cluster.purge(newest);
    LocalCopies.Findings found = copies.before(newest);
    obstacles.addAll(found.obstacles());
    if (!isRaftLogClean) {
      obstacles.add(
          Erasure.Obstacle.work(
              "The Raft log, or a copy for another node, has not been deleted yet."));
    }
    long erasedTo = isRaftLogClean ? Math.min(inStore, found.erasedTo()) : 0;
    return new Progress(eraser, Math.max(before, erasedTo), newest, obstacles);
  }

  /**
   * Returns the unfinished and the last finished erasures, the newest first. Asks the other
   * members. An erasure that a restore has undone is listed while its jobs are dead letters.
   */
  public List<Status> list() {
    Eraser eraser = stores.store().eraser();
    List<Erasure> erasures = eraser.list();
    Progress here = progressOf(eraser);
    Map<String, Long> others =
        cluster == null || erasures.isEmpty() ? Map.of() : cluster.reportsOfOthers();
    return Stream.concat(
            erasures.stream()
                .map(erasure -> new Status(erasure, obstacles(erasure.revision(), here, others))),
            withRestoredJobs(stores.store()))
        .sorted(Comparator.comparingLong((Status status) -> status.erasure.revision()).reversed())
        .toList();
  }

  private static Stream<Status> withRestoredJobs(MvccStore store) {
    List<Status> found = new ArrayList<>();
    for (ErasureLedger.Known lost : new ErasureLedger(store.storage()).listLost()) {
      var jobs = RestoredJobs.possiblyErased(store.coordination(), lost);
      if (!jobs.isEmpty()) {
        Instant restoredAt = Instant.ofEpochMilli(jobs.getFirst().timeMs());
        found.add(
            new Status(
                new Erasure(lost.revision(), restoredAt, lost.range(), lost.upTo()),
                jobs.stream()
                    .limit(MAX_NAMED_QUEUES)
                    .map(job -> obstacleOf(job.queue().text()))
                    .toList()));
      }
    }
    return found.stream();
  }

  private static Erasure.Obstacle obstacleOf(String queue) {
    return new Erasure.Obstacle(
        Erasure.Obstacle.Kind.QUEUE,
        queue,
        ("Queue %s has dead letters that a restore has brought back, and that may have been erased."
                + " Remove all its jobs with varve erase NAME --all, or deliver them with varve"
                + " queue requeue.")
            .formatted(queue));
  }

  private static List<Erasure.Obstacle> obstacles(
      long revision, Progress here, Map<String, Long> others) {
    List<Erasure.Obstacle> obstacles = new ArrayList<>();
    if (revision > here.erasedTo) {
      obstacles.addAll(
          revision > here.seen || here.obstacles.isEmpty() ? List.of(RUNNING) : here.obstacles);
    }
    others.forEach(
        (node, erasedTo) -> {
          if (revision > erasedTo) {
            String detail =
                ("Node %s is down, or has not finished. To see what the erasure waits for, run"
                        + " varve erasures on that node.")
                    .formatted(node);
            obstacles.add(new Erasure.Obstacle(Erasure.Obstacle.Kind.NODE, node, detail));
          }
        });
    return obstacles;
  }
}
