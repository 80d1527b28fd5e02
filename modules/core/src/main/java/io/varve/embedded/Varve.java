package io.varve.embedded;

import io.varve.backpressure.WriteAdmission;
import io.varve.checkpoint.Checkpoint;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.clock.StoreClock;
import io.varve.jobs.FlushSignal;
import io.varve.jobs.JobListener;
import io.varve.model.ErrorCode;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.StoreId;
import io.varve.storage.rocksdb.RocksDbLock;
import io.varve.store.DataDirectory;
import io.varve.store.RocksDbCheckpointEngine;
import io.varve.store.StoreManager;
import io.varve.store.StoreOpener;
import io.varve.txn.Executed;
import io.varve.txn.ReadPoint;
import io.varve.txn.RevertRequest;
import io.varve.txn.TransactionSettings;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transactional, multi-version key-value store in a directory. Thread-safe.
 *
 * {@snippet :
 * try (Varve varve = Varve.open(Path.of("data"), Options.defaults())) {
 *   long good = varve.write(transaction -> transaction.put("config/limit", "100"));
 *   varve.write(transaction -> transaction.put("config/limit", "0"));
 *   varve.revert(Range.prefix("config/"), good);
 * }
 * }
 *
 * <p>Each commit gets a <em>revision</em>, which is a number above the revisions of all earlier
 * commits. The store flushes, prunes old versions and deletes expired keys by itself, on daemon
 * threads. After an error of the disk, it reopens itself. The files are those of the server, so
 * {@code varve serve} opens a directory that a program has closed.
 *
 * <p>Every method can throw a {@link StoreException}, whose {@link StoreException#code code} tells
 * the reason: {@code SHUTTING_DOWN} after {@link #close}, {@code STORE_UNAVAILABLE} while the store
 * is reopened or restored, and {@code STORAGE_IO} or {@code STORAGE_CORRUPTED} for a failure of the
 * disk. A call that has to wait throws {@link CancellationException} if its thread is interrupted;
 * the call has then written nothing, and the thread stays interrupted. A revision below 0 or above
 * 2^53 - 1 is an {@link IllegalArgumentException}.
 */
public final class Varve implements AutoCloseable {
  private static final TransactionOptions SERIALIZABLE =
      TransactionOptions.DEFAULTS.with(Duration.ofMinutes(5));

  private static final Instant LAST_TIME = Instant.parse("9999-12-31T00:00:00Z");

  private final InstantSource clock;
  private final Maintenance maintenance;
  private final CheckpointService checkpoints;
  private final StoreManager stores;

  /** Held shared while checkpoints are worked on, and exclusively while the store is closed. */
  private final ReadWriteLock directoryLock = new ReentrantReadWriteLock();

  private volatile boolean isClosed;

  /** Opens a store with settings that {@link Options} does not offer, as the benchmarks do. */
  Varve(StoreOpener opener, TransactionSettings transactions, Options options, JobListener jobs) {
    Path directory = opener.settings().directory();
    DataDirectory.prepare(directory);
    requireStandalone(directory);
    clock = opener.clock();
    var random = new SecureRandom();
    checkpoints =
        new CheckpointService(
            () -> stores().store(),
            new CheckpointSettings(directory, directory.resolve("checkpoints"), version()),
            new RocksDbCheckpointEngine(opener.engine()),
            clock,
            () -> StoreId.of(random.nextLong()));
    try (RocksDbLock _ = RocksDbLock.take(opener.engine().directory())) {
      DataDirectory.requireKnownFormat(directory);
      checkpoints.clearUnfinished();
    }
    maintenance = new Maintenance(jobs);
    var admission = new WriteAdmission();
    var signal = new FlushSignal();
    stores =
        opener.start(
            EngineSettings.sessions(transactions, admission),
            signal,
            StoreManager.ReopenSettings.DEFAULTS,
            directory.resolve("log"));
    try {
      maintenance.start(stores, admission, signal, directory, options);
    } catch (RuntimeException | Error e) {
      maintenance.stop();
      stores.close();
      throw e;
    }
  }

  /**
   * Opens the store in {@code directory}, and creates the directory and the store if they do not
   * exist. After a crash, this method replays the commit log. A store that has lost durable commits
   * opens read-only, and its writes throw {@code STORE_UNAVAILABLE} with the remedy.
   *
   * @throws StoreException {@code STORE_LOCKED} if the store is open in this or another process,
   *     {@code NOT_A_VARVE_STORE} if the directory has other content, {@code UNKNOWN_FORMAT} if a
   *     newer version has written the store, {@code DATA_DIRECTORY_NOT_WRITABLE}, and {@code
   *     STORE_UNAVAILABLE} for the directory of a cluster's node
   */
  public static Varve open(Path directory, Options options) {
    var clock = new StoreClock(InstantSource.system(), System::nanoTime);
    return uninterrupted(
        () ->
            new Varve(
                EngineSettings.opener(directory, options, clock),
                TransactionSettings.DEFAULTS,
                options,
                JobListener.NONE));
  }

  private static void requireStandalone(Path directory) {
    if (Files.exists(directory.resolve("raft"))) {
      throw StoreErrors.unavailable(
          "The directory belongs to a node of a cluster, so the other nodes would miss these"
              + " writes. To take the store out of its cluster, start the server on it once with"
              + " varve.recovery.leave-cluster=true.");
    }
  }

  private static String version() {
    return Objects.requireNonNullElse(
        Varve.class.getPackage().getImplementationVersion(), "unknown");
  }

  /** The engine, for tests and benchmarks. */
  StoreManager stores() {
    return stores;
  }

  /** Returns the revision of the newest commit; 0 for a new store. */
  public long revision() {
    return read(Snapshot::revision);
  }

  /**
   * Runs {@code work} in a serializable transaction, and commits the transaction. If another commit
   * has changed what {@code work} has read or written, {@code work} runs again, up to 16 times, so
   * it must have no other effects. If {@code work} throws, nothing is written, and this method
   * throws the same exception.
   *
   * <p>The commit is durable when this method returns, as far as {@link Options#withDurability}
   * says. If this method throws a {@link StoreException} whose {@link StoreException#context
   * context} has {@code outcome=unknown}, the commit may have been stored or not.
   *
   * @throws StoreException {@code TRANSACTION_CONFLICT} if all attempts have conflicted, {@code
   *     DISK_FULL}, {@code WRITE_STALL} if flushes do not keep up, and {@code TRANSACTION_EXPIRED}
   *     if {@code work} takes over five minutes
   */
  public <T extends @Nullable Object> Committed<T> execute(Function<Transaction, T> work) {
    Executed<Committed<T>> done =
        call(
            () ->
                stores
                    .transactions()
                    .execute(
                        SERIALIZABLE,
                        view ->
                            new Committed<T>(apply(work, new Transaction(view, clock)), 0, false)));
    return new Committed<T>(done.result().result(), done.revision().value(), done.wrote());
  }

  /**
   * Runs {@code work} like {@link #execute}, and returns the revision of the commit. If {@code
   * work} changes nothing, there is no commit, and the result is the revision that was read; {@link
   * #execute} tells the two cases apart.
   */
  public long write(Consumer<Transaction> work) {
    return execute(
            transaction -> {
              work.accept(transaction);
              return true;
            })
        .revision();
  }

  /**
   * Runs {@code work} once on the newest state, and returns its result. Readers never wait for
   * writers.
   */
  public <T extends @Nullable Object> T read(Function<Snapshot, T> work) {
    return read(ReadPoint.LATEST, work);
  }

  /**
   * Runs {@code work} once on the state at {@code revision}, and returns its result. That state
   * includes keys that have expired since.
   *
   * @throws StoreException {@code REVISION_PRUNED} if the history no longer reaches back that far,
   *     {@code REVISION_IN_FUTURE}, and {@code REVISION_LOST} if a restore or a crash has taken the
   *     revision back
   */
  public <T extends @Nullable Object> T readAt(long revision, Function<Snapshot, T> work) {
    return read(new ReadPoint.AtRevision(new Revision(revision)), work);
  }

  /**
   * Runs {@code work} once on the state at {@code time}. Commits are dated in whole milliseconds,
   * so that state includes all commits of the same millisecond. Throws as {@link #readAt(long,
   * Function)} does.
   */
  public <T extends @Nullable Object> T readAt(Instant time, Function<Snapshot, T> work) {
    Instant inRange =
        time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time.isAfter(LAST_TIME) ? LAST_TIME : time;
    return read(new ReadPoint.AtTime(inRange), work);
  }

  private <T extends @Nullable Object> T read(ReadPoint point, Function<Snapshot, T> work) {
    return this.<T>call(
        () -> stores.transactions().<T>read(point, view -> apply(work, new Snapshot(view))));
  }

  private static <S extends Snapshot, T extends @Nullable Object> T apply(
      Function<S, T> work, S snapshot) {
    try {
      return work.apply(snapshot);
    } finally {
      snapshot.end();
    }
  }

  /**
   * Returns the newest {@code limit} versions of {@code key} that are not pruned, the newest first.
   *
   * @throws IllegalArgumentException if {@code limit} is below 1
   */
  public List<Version> history(Bytes key, int limit) {
    if (limit < 1) {
      throw new IllegalArgumentException("The limit must be 1 or more, not " + limit + ".");
    }
    return call(() -> stores.transactions().history(key.toKey(), limit)).stream()
        .map(Version::from)
        .toList();
  }

  /**
   * Follows the commits after {@code afterRevision} that change {@code range}. To keep a copy of a
   * range, scan it in {@link #read}, and watch from the {@link Snapshot#revision revision} of that
   * snapshot.
   *
   * @throws StoreException {@code REVISION_PRUNED} if the commit log no longer reaches back that
   *     far, which is about an hour; {@code REVISION_IN_FUTURE} and {@code REVISION_LOST}
   */
  public Watch watch(Range range, long afterRevision) {
    return call(() -> new Watch(stores, range.toKeyRange(), new Revision(afterRevision)));
  }

  /**
   * Makes {@code range} what it was at {@code revision}, in one new commit. The history stays, so a
   * revert can be reverted. Keys that have expired since stay absent, and the keys of the Java
   * client's locks and claims stay as they are.
   *
   * @return the number of keys that were written or deleted, and the revision of the commit
   * @throws StoreException as {@link #execute} and {@link #readAt(long, Function)} do, and {@code
   *     TRANSACTION_TOO_LARGE} if more keys differ than one transaction may write
   */
  public Committed<Long> revert(Range range, long revision) {
    var target = new ReadPoint.AtRevision(new Revision(revision));
    return revert(new RevertRequest.ToState(range.toKeyRange(), target, null, false));
  }

  /**
   * Takes back the commit of {@code revision} in a new commit, and keeps later changes to other
   * keys.
   *
   * @return the number of keys that were written or deleted, and the revision of the commit
   * @throws StoreException as {@link #revert(Range, long)} does, {@code PRECONDITION_FAILED} if one
   *     of the commit's keys has changed since, and {@code NOT_FOUND} if no commit has this
   *     revision
   */
  public Committed<Long> revertCommit(long revision) {
    var commit = new Revision(revision);
    KeyRanges keys = call(() -> stores.store().commitReader().keysOf(commit, KeyRanges.ALL));
    return revert(new RevertRequest.OfCommit(keys, commit, false));
  }

  private Committed<Long> revert(RevertRequest request) {
    Executed<Long> done =
        call(
            () ->
                stores
                    .transactions()
                    .execute(SERIALIZABLE, view -> view.revert(request, _ -> {}).keys()));
    return new Committed<>(done.result(), done.revision().value(), done.wrote());
  }

  /**
   * Creates a checkpoint of the newest state in the subdirectory {@code checkpoints}, and returns
   * its id. Writers are not blocked. A checkpoint shares its files with the store by hard links, so
   * it protects from mistakes, and not from the loss of the disk.
   *
   * @throws StoreException {@code JOB_RUNNING} if another thread creates, deletes or restores a
   *     checkpoint
   */
  public String createCheckpoint() {
    return inDirectory(() -> checkpoints.create(CheckpointOrigin.MANUAL).id());
  }

  /** Returns the ids of all checkpoints, the newest first. */
  public List<String> listCheckpoints() {
    return inDirectory(checkpoints::list).stream().map(Checkpoint::id).toList();
  }

  /**
   * Deletes a checkpoint.
   *
   * @throws StoreException {@code CHECKPOINT_NOT_FOUND} and {@code JOB_RUNNING}
   */
  public void deleteCheckpoint(String id) {
    var _ =
        inDirectory(
            () -> {
              checkpoints.delete(id);
              return id;
            });
  }

  /**
   * Replaces the store with a checkpoint. <b>All commits after the checkpoint are lost</b>, and all
   * watches end. New commits get revisions above all earlier revisions.
   *
   * @throws StoreException {@code CHECKPOINT_NOT_FOUND}, {@code CHECKPOINT_DAMAGED} and {@code
   *     JOB_RUNNING}, which leave the store unchanged
   */
  public void restoreCheckpoint(String id) {
    var _ = inDirectory(() -> checkpoints.restore(id, () -> {}, stores::whileClosed));
  }

  /** Runs work on checkpoints. It ends before {@link #close} gives the directory to others. */
  private <T> T inDirectory(Supplier<T> work) {
    directoryLock.readLock().lock();
    try {
      return call(() -> uninterrupted(work));
    } finally {
      directoryLock.readLock().unlock();
    }
  }

  /**
   * Runs a call. The engine reports an interrupt as a shutdown, and a closed store as unavailable.
   */
  private <T extends @Nullable Object> T call(Supplier<T> work) {
    if (isClosed) {
      throw StoreErrors.shuttingDown();
    }
    try {
      return work.get();
    } catch (StoreException e) {
      if (e.context().containsKey("outcome")) {
        throw e;
      } else if (isClosed && e.code() == ErrorCode.STORE_UNAVAILABLE) {
        throw StoreErrors.shuttingDown();
      } else if (!isClosed
          && e.code() == ErrorCode.SHUTTING_DOWN
          && Thread.currentThread().isInterrupted()) {
        throw new CancellationException(
            "The thread was interrupted, so the call has written nothing.");
      }
      throw e;
    }
  }

  /**
   * Waits for the commits and the checkpoint in progress, flushes, and releases the directory.
   * Idempotent. A store that is not closed recovers at its next opening, as it does after a crash.
   */
  @Override
  public void close() {
    isClosed = true;
    directoryLock.writeLock().lock();
    try {
      maintenance.stop();
      var _ =
          uninterrupted(
              () -> {
                stores.close();
                return true;
              });
    } finally {
      directoryLock.writeLock().unlock();
    }
  }

  /**
   * Runs {@code work} on a thread of its own, because an interrupt of the caller would close the
   * files in use.
   */
  private static <T> T uninterrupted(Supplier<T> work) {
    Thread.Builder threads = Thread.ofPlatform().name("varve-files");
    try {
      return CompletableFuture.supplyAsync(work, threads::start).join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case RuntimeException cause -> throw cause;
        case Error cause -> throw cause;
        case null, default -> throw e;
      }
    }
  }
}
