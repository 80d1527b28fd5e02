package io.varve.embedded;

import io.varve.backpressure.WriteAdmission;
import io.varve.checkpoint.Checkpoint;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.checkpoint.StoreCopy;
import io.varve.clock.StoreClock;
import io.varve.jobs.CompactJob;
import io.varve.jobs.FlushSignal;
import io.varve.jobs.JobListener;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.Waits;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Hold;
import io.varve.model.history.TagName;
import io.varve.mvcc.MvccStore;
import io.varve.storage.rocksdb.RocksDbLock;
import io.varve.store.DataDirectory;
import io.varve.store.RocksDbCheckpointEngine;
import io.varve.store.ServerOnly;
import io.varve.store.StoreManager;
import io.varve.store.StoreOpener;
import io.varve.txn.Executed;
import io.varve.txn.ReadPoint;
import io.varve.txn.RevertRequest;
import io.varve.txn.TransactionSettings;
import io.varve.txn.WriteView;
import io.varve.txn.bulk.StallRetry;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transactional, multi-version key-value store in a directory. This class is thread-safe, so open
 * the store once and share the instance.
 *
 * {@snippet :
 * try (Varve varve = Varve.open(Path.of("data"), Options.defaults())) {
 *   long good = varve.write(transaction -> transaction.put("config/limit", "100"));
 *   varve.write(transaction -> transaction.put("config/limit", "0"));
 *   varve.revert(Range.prefix("config/"), good);
 * }
 * }
 *
 * <p>Each commit gets a <em>revision</em>, which is a number greater than the revisions of all
 * earlier commits. On daemon threads, the store writes recent commits to its sorted files (a
 * <em>flush</em>), removes old versions (a <em>prune</em>), and deletes expired keys. After a disk
 * error, the store reopens itself. The directory has the same format as the data directory of the
 * server, so {@code varve serve} can open the directory after the program has closed the store.
 *
 * <p>Every method can throw a {@link StoreException}, whose {@link StoreException#code code} gives
 * the reason. These codes can occur in any method:
 *
 * <ul>
 *   <li>{@code SHUTTING_DOWN}, after {@link #close} was called;
 *   <li>{@code STORE_UNAVAILABLE}, while the store is being reopened or restored;
 *   <li>{@code STORAGE_IO}, if a file cannot be read or written;
 *   <li>{@code STORAGE_CORRUPTED}, if a file is damaged.
 * </ul>
 *
 * <p>A method that has to wait throws {@link CancellationException} if the calling thread is
 * interrupted. In that case the method has written nothing, unless it is {@link #load}, and the
 * interrupt status of the thread stays set. A method that takes a revision throws {@link
 * IllegalArgumentException} if the revision is negative or greater than 2<sup>53</sup> - 1.
 */
public final class Varve implements AutoCloseable {
  /** What {@link #write} returns if it changed nothing. No method accepts it as a revision. */
  public static final long NO_COMMIT = -1;

  private static final Instant LAST_TIME = Instant.parse("9999-12-31T00:00:00Z");

  private final TransactionOptions serializable;
  private final SecureRandom random = new SecureRandom();
  private final InstantSource clock;
  private final Maintenance maintenance;
  private final CheckpointService checkpoints;
  private final Path checkpointDirectory;
  private final StoreManager stores;

  /** Operations on checkpoints hold the read lock, and {@link #close} holds the write lock. */
  private final ReadWriteLock directoryLock = new ReentrantReadWriteLock();

  /** The threads that are in {@link #execute}, whose function may be called again. */
  private final Set<Thread> executing = ConcurrentHashMap.newKeySet();

  private volatile boolean isClosed;

  /**
   * Opens a store with settings that {@link Options} does not offer. The benchmarks use this
   * constructor.
   */
  Varve(StoreOpener opener, TransactionSettings transactions, Options options, JobListener jobs) {
    Path directory = opener.settings().directory();
    checkpointDirectory = directory.resolve("checkpoints");
    clock = opener.clock();
    serializable = TransactionOptions.DEFAULTS.with(options.timeout);
    checkpoints =
        new CheckpointService(
            () -> stores().store(),
            new CheckpointSettings(directory, checkpointDirectory, version()),
            new RocksDbCheckpointEngine(opener.engine()),
            clock,
            () -> StoreId.of(random.nextLong()));
    if (StoreCopy.at(directory) == null) {
      DataDirectory.prepare(directory);
      try (RocksDbLock _ = RocksDbLock.take(opener.engine().directory())) {
        DataDirectory.requireKnownFormat(directory);
        requireStandalone(directory);
        ServerOnly.requireNoFeatures(directory);
        checkpoints.clearUnfinished();
      }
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
   * Opens the store in {@code directory}. If the directory or the store does not exist, this method
   * creates it. After a crash, this method recovers the store by replaying the commit log.
   *
   * <p>If commits that were already on disk are damaged or missing, the store opens read-only. Each
   * write then throws {@code STORE_UNAVAILABLE}, with a message that gives the remedy. The
   * directory of a checkpoint opens read-only too, and none of its files changes.
   *
   * @param directory the data directory of the store
   * @param options the options, for example {@link Options#defaults()}
   * @return the open store, which the caller must close
   * @throws StoreException with {@code STORE_LOCKED} if the store is already open in this or
   *     another process; with {@code NOT_A_VARVE_STORE} if the directory contains something other
   *     than a store; with {@code UNKNOWN_FORMAT} if this version of Varve cannot read the format
   *     of the store; with {@code DATA_DIRECTORY_NOT_WRITABLE} if the directory cannot be written;
   *     or with {@code STORE_UNAVAILABLE} if the directory belongs to a node of a cluster, or to a
   *     server with the etcd API, a chain or a continuous backup
   */
  public static Varve open(Path directory, Options options) {
    var clock = new StoreClock(InstantSource.system(), System::nanoTime, directory);
    try {
      return uninterrupted(
          () ->
              new Varve(
                  EngineSettings.opener(directory, options, clock),
                  EngineSettings.transactions(options),
                  options,
                  JobListener.NONE));
    } catch (StoreException e) {
      throw LibraryErrors.reword(e);
    }
  }

  private static void requireStandalone(Path directory) {
    if (DataDirectory.belongsToCluster(directory)) {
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

  /** Returns the internal engine, for tests and benchmarks. */
  StoreManager stores() {
    return stores;
  }

  /** Returns the revision of the newest commit, or 0 if the store has no commit yet. */
  public long revision() {
    return read(Snapshot::revision);
  }

  /**
   * Runs {@code work} in a serializable transaction, and commits the transaction.
   *
   * <p>The transaction conflicts if a concurrent commit changes a key that {@code work} has read or
   * written. After a conflict, this method calls {@code work} again in a new transaction, for at
   * most 16 attempts in all. If commits arrive faster than the store can write them to its files,
   * this method waits, and can then call {@code work} again too. Because {@code work} can run more
   * than once, {@code work} must have no side effects outside the transaction. If {@code work}
   * throws an exception, this method writes nothing and rethrows the exception.
   *
   * <p>When this method returns, the commit has the durability that {@link Options#withDurability}
   * has set. If this method throws a {@link StoreException} whose {@link StoreException#context
   * context} contains {@code outcome=unknown}, the commit may or may not have been stored.
   *
   * @param work the function that reads and writes; it runs on the calling thread
   * @param <T> the type of the result of {@code work}
   * @return the result of {@code work}, with the revision of the commit
   * @throws StoreException with {@code TRANSACTION_CONFLICT} if every attempt has conflicted; with
   *     {@code DISK_FULL} if the disk is nearly full or the store has reached its size limit; with
   *     {@code WRITE_STALL} if the store is behind and has made no progress for a minute; or with
   *     {@code TRANSACTION_EXPIRED} if {@code work} exceeds {@link Options#withTransactionTimeout}
   * @throws IllegalStateException if {@code work} writes, loads, reverts or restores through this
   *     store instead of through its transaction, because each attempt would repeat that change
   */
  public <T extends @Nullable Object> Committed<T> execute(Function<Transaction, T> work) {
    Executed<Committed<T>> done =
        transact(view -> new Committed<T>(apply(work, new Transaction(view, clock)), 0, false));
    return new Committed<T>(done.result().result(), done.revision().value(), done.wrote());
  }

  /**
   * Runs {@code work} in a serializable transaction, and returns the revision of the commit. This
   * method retries and fails in the same way as {@link #execute}.
   *
   * <p>If {@code work} changes nothing, there is no commit, and this method returns {@link
   * #NO_COMMIT}. To get the revision that was read, use {@link #execute}.
   *
   * @param work the function that reads and writes; it can run more than once
   * @return the revision of the commit, or {@link #NO_COMMIT}
   */
  public long write(Consumer<Transaction> work) {
    Committed<Boolean> done =
        execute(
            transaction -> {
              work.accept(transaction);
              return true;
            });
    return done.wrote() ? done.revision() : NO_COMMIT;
  }

  /**
   * Runs {@code work} once, and commits the entries that it passes to the loader in chunks. A load
   * is faster than transactions, and can be larger than the memory. It overwrites existing values,
   * and waits while the store is behind.
   *
   * <p><b>A load is not atomic.</b> Readers see each chunk as soon as it is committed. If the load
   * fails or {@code work} throws, the entries up to some point stay committed. Repeat the load to
   * complete it.
   *
   * @param work the function that writes; it runs on the calling thread
   * @return a revision at which all entries can be read
   * @throws StoreException with {@code DISK_FULL} or {@code WRITE_STALL}, as {@link #execute} does
   * @throws IllegalStateException if {@code work} writes through this store instead of the loader
   */
  public long load(Consumer<Loader> work) {
    return load(work, _ -> {});
  }

  /**
   * Loads like {@link #load(Consumer)}, and passes the revision of each committed chunk to {@code
   * onCommit}, also if the load fails. The first and the last revision name the load for {@link
   * #revertCommitsInParts}.
   */
  public long load(Consumer<Loader> work, LongConsumer onCommit) {
    try {
      return change(() -> new Loader(stores.transactions(), clock, onCommit).run(work));
    } catch (CancellationException e) {
      throw Thread.currentThread().isInterrupted()
          ? new CancellationException("The thread was interrupted, so the load is incomplete.")
          : e;
    }
  }

  /**
   * Runs {@code work} once on a snapshot of the newest state of the store. Readers never wait for
   * writers.
   *
   * @param work the function that reads; it runs on the calling thread
   * @param <T> the type of the result of {@code work}
   * @return the result of {@code work}
   */
  public <T extends @Nullable Object> T read(Function<Snapshot, T> work) {
    return read(ReadPoint.LATEST, work);
  }

  /**
   * Runs {@code work} once on a snapshot of the store as it was at {@code revision}. The snapshot
   * includes keys that existed at that revision and have expired since.
   *
   * @param revision the revision to read
   * @param work the function that reads; it runs on the calling thread
   * @param <T> the type of the result of {@code work}
   * @return the result of {@code work}
   * @throws StoreException with {@code REVISION_PRUNED} if the history no longer reaches back to
   *     the revision; with {@code REVISION_IN_FUTURE} if the store has not reached the revision
   *     yet; or with {@code REVISION_LOST} if the revision was lost in a crash or discarded by a
   *     restore
   */
  public <T extends @Nullable Object> T readAt(long revision, Function<Snapshot, T> work) {
    return read(new ReadPoint.AtRevision(new Revision(revision)), work);
  }

  /**
   * Runs {@code work} once on a snapshot of the store as it was at {@code time}. Because commit
   * times have a resolution of one millisecond, the snapshot includes all commits that were made in
   * the same millisecond as {@code time}.
   *
   * @param time the point in time to read
   * @param work the function that reads; it runs on the calling thread
   * @param <T> the type of the result of {@code work}
   * @return the result of {@code work}
   * @throws StoreException with {@code REVISION_PRUNED} if the history no longer reaches back to
   *     the time; with {@code REVISION_IN_FUTURE} if the time is in the future; or with {@code
   *     REVISION_LOST} if the state at that time was lost in a crash or discarded by a restore
   */
  public <T extends @Nullable Object> T readAt(Instant time, Function<Snapshot, T> work) {
    Instant inRange =
        time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time.isAfter(LAST_TIME) ? LAST_TIME : time;
    return read(new ReadPoint.AtTime(inRange), work);
  }

  /**
   * Runs {@code work} once on a snapshot of the revision that has this {@linkplain #tag tag}.
   *
   * @throws StoreException with {@code TAG_NOT_FOUND} if no tag has this name
   */
  public <T extends @Nullable Object> T readAt(String tag, Function<Snapshot, T> work) {
    return read(new ReadPoint.AtTag(new TagName(tag), KeyRange.ALL), work);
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
   * Returns the most recent versions of {@code key}, newest first. Versions that have been pruned
   * are not included.
   *
   * @param key the key
   * @param limit the maximum number of versions to return
   * @return the versions; the list is empty if the store has no version of the key
   * @throws IllegalArgumentException if {@code limit} is less than 1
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
   * Starts a watch, which delivers each commit after {@code afterRevision} that changes a key in
   * {@code range}. To keep a copy of a range up to date, scan the range in {@link #read}, and then
   * pass the {@link Snapshot#revision revision} of that snapshot to this method.
   *
   * @param range the keys to watch
   * @param afterRevision the watch delivers only commits with a greater revision
   * @return the watch, which the caller must close
   * @throws StoreException with {@code REVISION_PRUNED} if the commit log, which keeps commits for
   *     about an hour, no longer reaches back to the revision; with {@code REVISION_IN_FUTURE} if
   *     the store has not reached the revision yet; or with {@code REVISION_LOST} if the revision
   *     was lost in a crash or discarded by a restore
   */
  public Watch watch(Range range, long afterRevision) {
    return call(() -> new Watch(stores, range.toKeyRange(), new Revision(afterRevision)));
  }

  /**
   * Sets the keys in {@code range} back to their state at {@code revision}, in one new commit.
   * Because the history is kept, the revert can itself be reverted. The revert does not bring back
   * keys that have expired since the revision.
   *
   * @param range the keys to revert
   * @param revision the revision whose state the keys get
   * @return the number of keys that were written or deleted, with the revision of the new commit
   * @throws StoreException with {@code TRANSACTION_TOO_LARGE} if more keys differ than one
   *     transaction may write, or with any code that {@link #execute} or {@link #readAt(long,
   *     Function)} throws
   */
  public Committed<Long> revert(Range range, long revision) {
    var target = new ReadPoint.AtRevision(new Revision(revision));
    return revert(
        new RevertRequest.ToState(range.toKeyRange(), target, null, RevertRequest.Options.STRICT));
  }

  /**
   * Undoes the commit with the given revision, in one new commit. Keys that the undone commit did
   * not change keep their current values.
   *
   * @param revision the revision of the commit to undo
   * @return the number of keys that were written or deleted, with the revision of the new commit
   * @throws StoreException with {@code PRECONDITION_FAILED} if a later commit has changed a key of
   *     the commit to undo; with {@code NOT_FOUND} if no commit has this revision; or with any code
   *     that {@link #revert(Range, long)} throws
   */
  public Committed<Long> revertCommit(long revision) {
    var commit = new Revision(revision);
    KeyRanges keys = call(() -> stores.store().commitReader().keysOf(commit, KeyRanges.ALL));
    return revert(new RevertRequest.OfCommit(keys, commit, commit, RevertRequest.Options.STRICT));
  }

  /**
   * Reverts like {@link #revert(Range, long)}, but in several commits if the revert is too large
   * for one. Such a revert is not atomic. If the call fails or is interrupted, repeat it to finish
   * the revert. The revision is not pruned during the call.
   */
  public Reverted revertInParts(Range range, long revision) {
    var target = new ReadPoint.AtRevision(new Revision(revision));
    return inParts(
        target.revision(),
        target.revision(),
        part -> new RevertRequest.ToState(range.toKeyRange(), target, null, part));
  }

  /**
   * Undoes one commit, one {@linkplain #load(Consumer, LongConsumer) load} or one revert in parts,
   * in as many commits as {@link #revertInParts} would take. Other commits in between stay, and
   * keys that were changed later are spared.
   *
   * @param first the revision of the first commit to undo
   * @param last the revision of the last commit to undo; equal to {@code first} for a single commit
   * @throws StoreException with {@code MALFORMED_REQUEST} if the two commits do not belong together
   */
  public Reverted revertCommitsInParts(long first, long last) {
    var from = new Revision(first);
    var to = new Revision(last);
    KeyRanges keys =
        first == last
            ? call(() -> stores.store().commitReader().keysOf(to, KeyRanges.ALL))
            : KeyRanges.ALL;
    return inParts(from, to, part -> new RevertRequest.OfCommit(keys, from, to, part));
  }

  private Reverted inParts(
      Revision first, Revision last, Function<RevertRequest.Options, RevertRequest> parts) {
    try {
      return change(
          () ->
              new PartedRevert(stores.store(), stores.transactions(), serializable)
                  .run(first, last, parts));
    } catch (CancellationException _) {
      throw new CancellationException(
          "The thread was interrupted, so the revert may be incomplete.");
    }
  }

  private Committed<Long> revert(RevertRequest request) {
    Executed<Long> done = transact(view -> view.revert(request, _ -> {}).keys());
    return new Committed<>(done.result(), done.revision().value(), done.wrote());
  }

  /**
   * Gives a revision a name, and keeps that revision readable until the tag is deleted or moved,
   * across restarts and whatever is pruned. If the name is in use, the tag moves. A tag copies
   * nothing: it keeps the versions of its revision when later commits replace them.
   *
   * @param name a letter, followed by up to 63 letters, digits, '.', '_' and '-'
   * @param revision the revision to keep
   * @throws StoreException with {@code MALFORMED_REQUEST} for an invalid name; with {@code
   *     PRECONDITION_FAILED} if the store has 4,096 tags; or with any code that {@link
   *     #readAt(long, Function)} throws
   */
  public void tag(String name, long revision) {
    var _ =
        withStore(store -> store.tags().setUnmeasured(new TagName(name), new Revision(revision)));
  }

  /** Returns the revision of each tag, by name. A server's tags of prefixes are left out. */
  public Map<String, Long> tags() {
    Map<String, Long> revisions = new TreeMap<>();
    for (Hold hold : call(() -> stores.store().tags().list())) {
      if (hold.tag() != null && hold.tag().prefix() == null) {
        revisions.put(hold.tag().name().text(), hold.revision().value());
      }
    }
    return Collections.unmodifiableMap(revisions);
  }

  /**
   * Deletes a tag, so that a later prune can remove the versions that it has kept.
   *
   * @throws StoreException with {@code TAG_NOT_FOUND} if no tag has this name
   */
  public void deleteTag(String name) {
    var _ = withStore(store -> store.tags().delete(new TagName(name), KeyRange.ALL));
  }

  /**
   * Keeps a revision readable for a limited time, across restarts and whatever is pruned. Unlike a
   * tag, a hold also keeps the commit log from that revision on, up to the size limit of the log.
   * To extend a hold, create another one.
   *
   * @param revision the revision to keep
   * @param ttl the time after which the hold ends by itself; at most 7 days
   * @return the id of the hold, for {@link #release}
   * @throws StoreException with {@code MALFORMED_REQUEST} if {@code ttl} is out of range; with
   *     {@code TOO_MANY_REQUESTS} if the store has 100 holds; or with any code that {@link
   *     #readAt(long, Function)} throws
   */
  public String hold(long revision, Duration ttl) {
    String id = HexFormat.of().toHexDigits(random.nextLong());
    return withStore(
        store -> {
          try (var state = store.snapshotEvenIfPruned(new Revision(revision))) {
            state.requireExact(KeyRange.ALL); // the engine would hold only the keys that are left
            return store.holds().add(id, state.revision(), ttl, null).id();
          }
        });
  }

  /**
   * Ends a hold before its time.
   *
   * @param id the id that {@link #hold} has returned
   * @throws StoreException with {@code HOLD_NOT_FOUND} if the hold has already ended
   */
  public void release(String id) {
    var _ =
        withStore(
            store -> {
              store.holds().release(id);
              return id;
            });
  }

  /**
   * Writes all commits to the sorted files. They then survive a power failure with any durability
   * level, and the next {@link #open} need not replay them.
   *
   * @return the revision up to which the commits are in the sorted files
   */
  public long flush() {
    return withStore(store -> store.flush().flushed().value());
  }

  /**
   * Removes the history before {@code revision}, however young it is, and the commit log up to that
   * revision. The revision itself stays readable, and so do the revisions of tags, holds and open
   * snapshots. Later revisions stay for as long as the {@linkplain Options#withRetention retention}
   * keeps them. Prefixes to which a server has given their own retention are left alone.
   *
   * <p>If the retention keeps 1 version of a key, this method visits only the keys that were
   * written since the last prune. Otherwise it reads all keys. The store frees the disk space in
   * the background; see also {@link #compact}.
   *
   * @param revision the oldest revision that must stay readable
   * @return the number of versions that this call has removed from the sorted files
   * @throws StoreException with {@code REVISION_IN_FUTURE} or {@code REVISION_LOST}, as {@link
   *     #readAt(long, Function)} does
   */
  public long prune(long revision) {
    return withStore(store -> Maintenance.prune(store, new Revision(revision)).versions());
  }

  /**
   * Rewrites all sorted files, which frees the disk space of pruned versions at once. This takes
   * long in a large store. Other threads can keep reading and writing meanwhile.
   */
  public void compact() {
    var _ = withStore(store -> new CompactJob(() -> store).runOnce());
  }

  /** Returns the progress and the size of the store. This method reads no keys. */
  public Statistics statistics() {
    return call(() -> Statistics.of(stores.store()));
  }

  private <T> T withStore(Function<MvccStore, T> work) {
    return call(() -> uninterrupted(() -> work.apply(stores.store())));
  }

  /**
   * Creates a checkpoint, which is a copy of the newest state of the store, in the subdirectory
   * {@code checkpoints} of the data directory. Other threads can keep writing meanwhile. Because a
   * checkpoint shares its files with the store through hard links, a checkpoint protects against
   * mistakes, but not against the loss of the disk.
   *
   * @return the id of the new checkpoint
   * @throws StoreException with {@code JOB_RUNNING} if another thread is creating, deleting or
   *     restoring a checkpoint
   */
  public String createCheckpoint() {
    return inDirectory(() -> checkpoints.create(CheckpointOrigin.MANUAL).id());
  }

  /** Returns the ids of all checkpoints, newest first. */
  public List<String> listCheckpoints() {
    return inDirectory(checkpoints::list).stream().map(Checkpoint::id).toList();
  }

  /**
   * Deletes a checkpoint.
   *
   * @param id the id that {@link #createCheckpoint} has returned
   * @throws StoreException with {@code CHECKPOINT_NOT_FOUND} if no checkpoint has this id, or with
   *     {@code JOB_RUNNING} if another thread is creating, deleting or restoring a checkpoint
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
   * Replaces the content of the store with a checkpoint. <b>All commits that were made after the
   * checkpoint are lost</b>, and all watches end. Revisions are not reused: each new commit gets a
   * revision greater than the revisions of the lost commits.
   *
   * @param id the id that {@link #createCheckpoint} has returned
   * @throws StoreException with {@code CHECKPOINT_NOT_FOUND} if no checkpoint has this id; with
   *     {@code CHECKPOINT_DAMAGED} if the checkpoint fails its verification; with {@code
   *     JOB_RUNNING} if another thread is creating, deleting or restoring a checkpoint; or with
   *     {@code STORE_UNAVAILABLE} if the checkpoint is of a server with the etcd API or a chain. In
   *     these cases the store is unchanged.
   */
  public void restoreCheckpoint(String id) {
    Runnable check = () -> ServerOnly.requireRestorable(checkpointDirectory.resolve(id));
    var _ = change(() -> inDirectory(() -> checkpoints.restore(id, check, stores::whileClosed)));
  }

  /** Runs a transaction, and waits while the store is behind, as no client is there to retry. */
  private <T> Executed<T> transact(Function<WriteView, T> work) {
    return change(
        () ->
            StallRetry.of(stores.store(), TransactionSettings.DEFAULTS.stallTimeout())
                .run(() -> stores.transactions().execute(serializable, work)));
  }

  private <T> T change(Supplier<T> work) {
    if (!executing.add(Thread.currentThread())) {
      throw new IllegalStateException(
          "This change would commit inside the function of a transaction or a load, apart from the"
              + " writes of that function, and again with each retry. Write through the transaction"
              + " or the loader that the function receives, or after it has committed.");
    }
    try {
      return call(work);
    } finally {
      executing.remove(Thread.currentThread());
    }
  }

  /**
   * Runs an operation on checkpoints. {@link #close} waits for the operation before it releases the
   * data directory.
   */
  private <T> T inDirectory(Supplier<T> work) {
    directoryLock.readLock().lock();
    try {
      return call(() -> uninterrupted(work));
    } finally {
      directoryLock.readLock().unlock();
    }
  }

  /**
   * Runs {@code work}, and translates two errors of the engine. The engine reports an interrupt as
   * {@code SHUTTING_DOWN}, which becomes a {@link CancellationException}. The engine reports a
   * closed store as {@code STORE_UNAVAILABLE}, which becomes {@code SHUTTING_DOWN}.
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
      throw LibraryErrors.reword(e);
    }
  }

  /**
   * Closes the store. This method waits for the commits and the checkpoint operation that are in
   * progress, flushes the store, and releases the lock on the directory. A second call has no
   * effect. If a program ends without closing the store, the next {@link #open} recovers the store
   * in the same way as after a crash.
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

  private static <T> T uninterrupted(Supplier<T> work) {
    return Waits.onThread("varve-files", work);
  }
}
