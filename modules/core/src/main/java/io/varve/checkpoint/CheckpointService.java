package io.varve.checkpoint;

import io.varve.model.Revision;
import io.varve.model.Sha256;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.ScrubTask;
import io.varve.mvcc.read.StateDigest;
import io.varve.mvcc.recovery.CheckpointDescriptor;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates, lists, verifies, restores and deletes checkpoints.
 *
 * <p>Thread-safe. Only one long call runs at a time; a concurrent long call throws {@code
 * JOB_RUNNING}. An invalid or unknown id throws {@code CHECKPOINT_NOT_FOUND}. If the data directory
 * is a {@link StoreCopy}, each long call throws {@code STORE_UNAVAILABLE}.
 */
public final class CheckpointService {
  /*
   * <directory>/<id>/db/...          the database, as the engine copied it
   * <directory>/<id>/manifest.json   CheckpointManifest
   * <directory>/<id>/SHA256SUMS      checksums of all of these files
   *
   * A checkpoint is built in a directory that ends in .tmp, synced, and renamed; deleting it begins
   * with the opposite rename. So every directory with the name of a checkpoint is complete, and
   * those that end in .tmp are removed at the next start.
   */
  private static final Logger log = LoggerFactory.getLogger(CheckpointService.class);
  private static final String UNFINISHED = ".tmp";

  /** The name of a temporary checkpoint, without {@link #UNFINISHED}. */
  private static final Pattern TEMPORARY = Pattern.compile("temporary-[0-9]+");

  /** The line that the file RESTORED contains for a backup: the hash of the backup's name. */
  private static final Pattern BACKUP_MARK = Pattern.compile("backup-[0-9a-f]{64}");

  private final Supplier<MvccStore> store;
  private final CheckpointSettings settings;
  private final CheckpointEngine engine;
  private final InstantSource clock;
  private final CheckpointReader content;
  private final CheckpointVerifier verifier;
  private final CheckpointRestorer restorer;
  private final FileOperations disk;

  private final ReentrantLock running = new ReentrantLock();

  /** The checkpoints whose last verification has failed. */
  private final Set<CheckpointId> corrupt = ConcurrentHashMap.newKeySet();

  /** The last checkpoint that was verified as valid. Written under {@link #running}. */
  private @Nullable CheckpointId lastValid;

  private final AtomicLong verifyFailures = new AtomicLong();
  private final AtomicLong temporaries = new AtomicLong();

  /**
   * Creates a service over {@code store}, a supplier that is called for each operation because a
   * restore replaces the store.
   *
   * @param newIds generates the ids of restored stores at random
   */
  public CheckpointService(
      Supplier<MvccStore> store,
      CheckpointSettings settings,
      CheckpointEngine engine,
      InstantSource clock,
      Supplier<StoreId> newIds) {
    this(store, settings, engine, clock, newIds, ErasureLookup.NONE);
  }

  /** Creates a service whose restores also repeat the erasures that a continuous backup knows. */
  public CheckpointService(
      Supplier<MvccStore> store,
      CheckpointSettings settings,
      CheckpointEngine engine,
      InstantSource clock,
      Supplier<StoreId> newIds,
      ErasureLookup backup) {
    this(store, settings, engine, clock, newIds, backup, FileOperations.REAL);
  }

  CheckpointService(
      Supplier<MvccStore> store,
      CheckpointSettings settings,
      CheckpointEngine engine,
      InstantSource clock,
      Supplier<StoreId> newIds,
      ErasureLookup backup,
      FileOperations disk) {
    this.store = store;
    this.settings = settings;
    this.engine = engine;
    this.clock = clock;
    this.disk = disk;
    this.content = new CheckpointReader(engine);
    this.verifier = new CheckpointVerifier(content);
    this.restorer =
        new CheckpointRestorer(settings.dataDirectory(), engine, newIds, backup, clock, disk);
  }

  /** Returns the store in use. */
  public MvccStore store() {
    return store.get();
  }

  /**
   * Creates a checkpoint of the newest state. Writers are not blocked. Throws {@code
   * STORAGE_CORRUPTED}, and leaves no checkpoint, if any block of the copy is corrupt.
   */
  public CheckpointManifest create(CheckpointOrigin origin) {
    return exclusively(
        () -> {
          Instant createdAt = clock.instant();
          Path building =
              settings.directory().resolve(CheckpointId.stampOf(createdAt) + UNFINISHED);
          disk.createDirectories(settings.directory());
          disk.deleteTree(building);
          try {
            CheckpointManifest manifest = build(building, createdAt, origin);
            disk.rename(building, settings.directory().resolve(manifest.id()));
            disk.sync(settings.directory());
            return manifest;
          } finally {
            disk.deleteTreeQuietly(building);
          }
        });
  }

  /**
   * Creates a checkpoint like {@link #create}, for a caller that copies the checkpoint and then
   * closes it. This method neither waits for other calls nor delays them.
   */
  public TemporaryCheckpoint createTemporary() {
    requireNoCopy();
    Path building =
        settings.directory().resolve("temporary-" + temporaries.incrementAndGet() + UNFINISHED);
    try {
      return new TemporaryCheckpoint(
          building, build(building, clock.instant(), CheckpointOrigin.MANUAL));
    } catch (RuntimeException e) {
      disk.deleteTreeQuietly(building);
      throw e;
    }
  }

  private CheckpointManifest build(Path building, Instant createdAt, CheckpointOrigin origin) {
    disk.createDirectories(building);
    Path database = building.resolve(CheckpointVerifier.DATABASE);
    CheckpointDescriptor created = store.get().checkpoint(database);
    StateDigest digest = verifyAndDigest(database, created.revision());
    SortedMap<String, String> sums = new TreeMap<>();
    long bytes = 0;
    for (var file : ChecksumFile.files(building).entrySet()) {
      sums.put(file.getKey(), FileOperations.sha256(file.getValue()));
      bytes += FileOperations.size(file.getValue());
    }
    var id = new CheckpointId(CheckpointId.stampOf(createdAt), created.revision().value(), 1);
    while (FileOperations.exists(pathOf(id))) {
      id = id.next();
    }
    CheckpointManifest manifest =
        new CheckpointManifest(
            id.text(),
            created,
            createdAt,
            origin,
            engine.version(),
            settings.varveVersion(),
            bytes,
            digest);
    byte[] json = ManifestFile.format(manifest);
    disk.write(building.resolve(ManifestFile.NAME), json);
    sums.put(ManifestFile.NAME, Sha256.of(json));
    disk.write(building.resolve(ChecksumFile.NAME), ChecksumFile.format(sums));
    disk.syncTree(building);
    return manifest;
  }

  private StateDigest verifyAndDigest(Path copy, Revision revision) {
    try {
      return content.verifyAndDigest(copy, revision);
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED) {
        throw e;
      }
      store.get().integrity().verifyFiles(); // the store must learn of corruption in its own files
      throw StoreErrors.io(
          "create a checkpoint", "its copy is corrupt: " + StoreErrors.damage(e), e);
    }
  }

  /** Lists all checkpoints, newest first, including corrupt ones. */
  public List<Checkpoint> list() {
    return ids().stream().map(this::read).toList();
  }

  private List<CheckpointId> ids() {
    return FileOperations.list(settings.directory()).stream()
        .filter(Checkpoint::isAt)
        .map(entry -> Objects.requireNonNull(CheckpointId.parse(FileOperations.name(entry))))
        .sorted(Comparator.reverseOrder())
        .toList();
  }

  public Checkpoint get(String id) {
    return read(require(id));
  }

  private Checkpoint read(CheckpointId id) {
    return Checkpoint.at(pathOf(id));
  }

  private CheckpointId require(String text) {
    CheckpointId id = CheckpointId.parse(text);
    if (id == null || !FileOperations.isDirectory(pathOf(id))) {
      throw StoreErrors.checkpointNotFound();
    }
    return id;
  }

  private Path pathOf(CheckpointId id) {
    return settings.directory().resolve(id.text());
  }

  /**
   * Verifies every byte of a checkpoint. Corruption is reported in the result, not thrown. Throws
   * {@code UNKNOWN_FORMAT}.
   */
  public CheckpointVerification verify(String id) {
    return exclusively(() -> verify(require(id)));
  }

  private CheckpointVerification verify(CheckpointId id) {
    CheckpointVerification found = verifier.verify(id, pathOf(id));
    if (found.ok()) {
      lastValid = id;
      corrupt.remove(id);
    } else {
      recordCorruption(id, String.join(" ", found.problems()));
    }
    return found;
  }

  private void recordCorruption(CheckpointId id, String problems) {
    corrupt.add(id);
    verifyFailures.incrementAndGet();
    log.warn(
        "Checkpoint {} is corrupt, and cannot be restored: {} Create a new checkpoint, and check"
            + " the disk",
        id.text(),
        problems);
  }

  /**
   * Returns the tasks that compare the files of all checkpoints with their checksums. One thread
   * must run all tasks. The tasks delay no other call. A task counts corruption in {@link
   * #verifyFailures} instead of throwing an exception.
   */
  public List<ScrubTask> scrubTasks() {
    CheckpointScrub scrub = new CheckpointScrub();
    return ids().stream()
        .flatMap(id -> scrub.tasks(pathOf(id), problem -> recordCorruption(id, problem)).stream())
        .toList();
  }

  /** The number of verifications since the start that found corruption. */
  public long verifyFailures() {
    return verifyFailures.get();
  }

  /** Deletes a checkpoint, valid or not. */
  public void delete(String id) {
    exclusively(
        () -> {
          delete(require(id));
          return id;
        });
  }

  private void delete(CheckpointId id) {
    Path obsolete = settings.directory().resolve(id.text() + UNFINISHED);
    disk.deleteTree(obsolete);
    disk.rename(pathOf(id), obsolete);
    disk.sync(settings.directory());
    disk.deleteTree(obsolete);
    corrupt.remove(id);
    log.info("Deleted checkpoint {}", id.text());
  }

  /**
   * Deletes the oldest scheduled checkpoints beyond {@code keep}. A corrupt checkpoint never takes
   * the place of a valid one, and the newest valid checkpoint always stays. Returns how many it
   * deleted.
   */
  public int retain(int keep) {
    return exclusively(
        () -> {
          List<CheckpointId> scheduled = byRevision().stream().filter(this::isScheduled).toList();
          List<CheckpointId> obsolete = new ArrayList<>(scheduled.stream().skip(keep).toList());
          if (obsolete.isEmpty()) {
            return 0;
          }
          // Read now: corruption of a file of the store also reaches every checkpoint that links to
          // it.
          Predicate<Path> unchanged = CheckpointVerifier.unchanged();
          Predicate<CheckpointId> isIntact =
              id -> !read(id).hasOtherFormat() && unchanged.test(pathOf(id));
          CheckpointId newestValid = newestValid(isIntact);
          if (newestValid == null) {
            return 0;
          }
          obsolete.remove(newestValid);
          scheduled.stream()
              .filter(id -> !corrupt.contains(id) && isIntact.test(id))
              .limit(keep)
              .forEach(obsolete::remove);
          obsolete.reversed().forEach(this::delete);
          return obsolete.size();
        });
  }

  /**
   * Orders checkpoints by revision, newest first. The time in their names is ignored, because the
   * clock may have been ahead.
   */
  private List<CheckpointId> byRevision() {
    return ids().stream()
        .sorted(Comparator.comparingLong((CheckpointId id) -> read(id).revision()).reversed())
        .toList();
  }

  private boolean isScheduled(CheckpointId id) {
    CheckpointManifest manifest = read(id).manifest();
    return manifest != null && manifest.origin() == CheckpointOrigin.SCHEDULED;
  }

  private @Nullable CheckpointId newestValid(Predicate<CheckpointId> isIntact) {
    for (CheckpointId id : byRevision()) {
      boolean wasValid = id.equals(lastValid) && !corrupt.contains(id);
      if ((wasValid && isIntact.test(id)) || (!read(id).hasOtherFormat() && verify(id).ok())) {
        return id;
      }
    }
    log.warn(
        "No checkpoint is valid, so the old checkpoints are not deleted. Check the"
            + " disk, and create a new checkpoint.");
    return null;
  }

  /**
   * Replaces the running store with a checkpoint. The store gets a new id and its next revision is
   * greater than every revision that was ever assigned. Throws {@code CHECKPOINT_DAMAGED} or {@code
   * UNKNOWN_FORMAT} and leaves the store unchanged.
   *
   * @param precondition throws if the open store must not be replaced; called when no other restore
   *     can run any more
   */
  public RestoredCheckpoint restore(String id, Runnable precondition, StoreRestarter swap) {
    return exclusively(
        () -> {
          CheckpointId found = require(id);
          precondition.run();
          return restorer.restore(
              requireValid(found), pathOf(found), restorer.mark(), lockedWhileClosed(swap));
        });
  }

  /**
   * Replaces the running store with a backup, as {@link #restore(String, Runnable, StoreRestarter)}
   * does with a checkpoint. If {@code source} throws, the store is unchanged.
   */
  public RestoredCheckpoint restore(
      RestoreSource source, Runnable precondition, StoreRestarter swap) {
    return exclusively(
        () -> {
          precondition.run();
          return restorer.restore(source::copyTo, restorer.mark(), lockedWhileClosed(swap));
        });
  }

  /**
   * Locks the database during the swap. Otherwise another process could open the closed store and
   * lose its writes to the restore.
   */
  private StoreRestarter lockedWhileClosed(StoreRestarter swap) {
    Path database = settings.dataDirectory().resolve(DataDirectoryRestore.DATABASE);
    return work ->
        swap.whileClosed(
            lastAssigned -> {
              try (CheckpointEngine.Lock _ = engine.lock(database)) {
                return work.apply(lastAssigned);
              }
            });
  }

  /**
   * Runs the work of a {@link StoreRestarter}, and keeps the files of the closed store, unless
   * fewer than {@code keepFreeBytes} are free. A warning of the result says which happened.
   */
  public RestoredCheckpoint keepingReplaced(long keepFreeBytes, Supplier<RestoredCheckpoint> work) {
    return restorer.keepingReplaced(keepFreeBytes, work);
  }

  private CheckpointManifest requireValid(CheckpointId id) {
    CheckpointVerification found = verify(id);
    CheckpointManifest manifest = ManifestFile.read(pathOf(id));
    if (!found.ok() || manifest == null) {
      throw StoreErrors.checkpointDamaged(
          id.text(), found.ok() ? "Its manifest is missing." : found.problems().getFirst());
    }
    return manifest;
  }

  /**
   * Removes unfinished checkpoints and completes or undoes an interrupted restore. Called at every
   * start, before the store opens, with exclusive use of the data directory.
   */
  public void clearUnfinished() {
    DataDirectoryRestore.finish(settings.dataDirectory(), disk);
    disk.deleteTree(settings.uploadDirectory());
    for (Path entry : FileOperations.list(settings.directory())) {
      String name = FileOperations.name(entry);
      if (isUnfinished(name)) {
        log.info("Removing the unfinished checkpoint {}", entry);
        disk.deleteTree(entry);
      }
    }
  }

  /**
   * Whether the file is a leftover of this class. The directory may also contain unrelated files.
   */
  static boolean isUnfinished(String name) {
    if (!name.endsWith(UNFINISHED)) {
      return false;
    }
    String rest = name.substring(0, name.length() - UNFINISHED.length());
    return CheckpointId.parse(rest) != null
        || CheckpointId.parse(rest + "-r0") != null
        || TEMPORARY.matcher(rest).matches();
  }

  /**
   * Restores a checkpoint before the store opens; the old store may be broken or missing. Does
   * nothing if an earlier start has restored this checkpoint already, so that a setting that is
   * left in place does not undo later writes.
   *
   * @return the restored checkpoint, or null if nothing was restored
   */
  public @Nullable RestoredCheckpoint restoreAtStart(String id) {
    if (wasRestored(id)) {
      logNotRestored("Checkpoint " + id);
      return null;
    }
    CheckpointId found = require(id);
    CheckpointManifest manifest = requireValid(found);

    return restorer.restore(manifest, pathOf(found), markWith(id), restorer.atStart());
  }

  /**
   * Restores a backup in the way that {@link #restoreAtStart(String)} restores a checkpoint. A
   * backup that an earlier start has restored is not read, and need not exist any more.
   */
  public @Nullable RestoredCheckpoint restoreAtStart(RestoreSource source) {
    if (!willRestoreAtStart(source)) {
      logNotRestored("The backup " + source.name());
      return null;
    }

    String whole = source.nameWithoutTarget();
    String lines = markOf(source.name()) + (whole == null ? "" : '\n' + markOfEarlierMoment(whole));
    return restorer.restore(source::copyTo, markWith(lines), restorer.atStart());
  }

  /**
   * Adds the line for the target of {@code source} if the file RESTORED names that source, but
   * lacks the line. Needs exclusive use of the data directory.
   */
  public void completeMarks(RestoreSource source) {
    String whole = source.nameWithoutTarget();
    List<String> marks = restoredMarks(settings.dataDirectory());
    if (whole != null
        && marks.contains(markOf(source.name()))
        && !marks.contains(markOfEarlierMoment(whole))) {
      restorer.replaceMark(markWith(markOfEarlierMoment(whole)));
    }
  }

  /**
   * Returns the lines of the file RESTORED that show that {@code source} was left in the settings,
   * either unchanged or without its target.
   */
  public static List<String> marksIfLeftOver(RestoreSource source) {
    return List.of(markOf(source.name()), markOfEarlierMoment(source.name()));
  }

  private static String markOf(String name) {
    return "backup-" + Sha256.of(name.getBytes(StandardCharsets.UTF_8));
  }

  private static String markOfEarlierMoment(String nameWithoutTarget) {
    return markOf("before " + nameWithoutTarget);
  }

  /** Whether {@code source} has no target, and an earlier start has restored it with a target. */
  public boolean hasLostItsTarget(RestoreSource source) {
    return restoredMarks(settings.dataDirectory()).contains(markOfEarlierMoment(source.name()));
  }

  /** Returns the valid lines of the file RESTORED, which name what the starts have restored. */
  public static List<String> restoredMarks(Path dataDirectory) {
    String mark = CheckpointRestorer.markIn(dataDirectory);
    return Objects.requireNonNullElse(mark, "")
        .lines()
        .filter(line -> CheckpointId.parse(line) != null || BACKUP_MARK.matcher(line).matches())
        .toList();
  }

  private String markWith(String line) {
    String mark = restorer.mark();
    return mark == null ? line : mark + '\n' + line;
  }

  private void logNotRestored(String what) {
    log.info(
        "{} was restored by an earlier start and is not restored again. Remove the"
            + " setting varve.restore; to repeat the restore, delete the file {} first.",
        what,
        restorer.markFile());
  }

  /** Whether no earlier start has restored {@code source}. Changes nothing. */
  public boolean willRestoreAtStart(RestoreSource source) {
    return !wasRestored(markOf(source.name()));
  }

  /**
   * Whether {@link #restoreAtStart(String)} will replace the store, unless it finds the checkpoint
   * corrupt. Changes nothing.
   */
  public boolean willRestoreAtStart(String id) {
    CheckpointId found = CheckpointId.parse(id);
    return found != null
        && FileOperations.isDirectory(pathOf(found))
        && !read(found).hasOtherFormat()
        && !wasRestored(id);
  }

  private boolean wasRestored(String id) {
    String mark = restorer.mark();
    if (mark == null || mark.lines().anyMatch(id::equals)) {
      return mark != null;
    }
    // A setting that was left in place would otherwise replace a valid store.
    if (mark.isEmpty() || mark.lines().anyMatch(line -> mayBeCorrupt(line, id))) {
      throw StoreErrors.restoredUnknown(restorer.markFile().toString(), id);
    }
    return false;
  }

  /**
   * Whether the file RESTORED may be damaged: one of its lines is not a valid id, or is {@code id}
   * truncated or with a single error.
   */
  private boolean mayBeCorrupt(String line, String id) {
    CheckpointId other = CheckpointId.parse(line);
    if (other == null && !BACKUP_MARK.matcher(line).matches()) {
      return true;
    }
    if (other != null && FileOperations.isDirectory(pathOf(other))) {
      return false;
    }
    return id.startsWith(line)
        || (line.length() == id.length()
            && IntStream.range(0, id.length()).filter(i -> line.charAt(i) != id.charAt(i)).count()
                == 1);
  }

  private void requireNoCopy() {
    StoreCopy copy = StoreCopy.at(settings.dataDirectory());
    if (copy != null) {
      throw copy.refusal();
    }
  }

  private <T> T exclusively(Supplier<T> work) {
    requireNoCopy();
    if (!running.tryLock()) {
      throw StoreErrors.jobRunning("checkpoint");
    }
    try {
      return work.get();
    } finally {
      running.unlock();
    }
  }
}
