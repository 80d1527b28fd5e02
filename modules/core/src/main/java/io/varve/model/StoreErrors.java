package io.varve.model;

import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Creates the errors of reads, of administrative calls, and of the store's files. The other errors
 * are in {@link LimitErrors}, {@link TransactionErrors}, {@link AccessErrors}, {@link
 * HistoryErrors}, and the packages of their features.
 */
public final class StoreErrors {
  /**
   * The codes whose messages {@link StoreException#detail} has cleared of file paths. The messages
   * of other codes are left unchanged, because they may quote keys that look like paths.
   */
  private static final Set<ErrorCode> ABOUT_FILES =
      Set.of(
          ErrorCode.STORAGE_IO,
          ErrorCode.STORAGE_CORRUPTED,
          ErrorCode.STORE_UNAVAILABLE,
          ErrorCode.STORE_LOCKED,
          ErrorCode.CHECKPOINT_DAMAGED,
          ErrorCode.NOT_A_VARVE_STORE,
          ErrorCode.DATA_DIRECTORY_NOT_WRITABLE);

  /**
   * The context key of a remedy that is more specific than the general remedy for the error code.
   */
  public static final String REMEDY = "remedy";

  /** The remedy for a store that can continue without the data that it has lost. */
  public static final String ACCEPT_LOSS =
      "accept the loss with varve.recovery.accept-data-loss=true";

  private static final String DAMAGED = "The store is damaged: ";
  private static final String RESTORE_ADVICE = " Restore a backup or a checkpoint";

  private static final String REMOUNT =
      "Look for disk errors in the system log, repair the file system, and mount it for writing.";

  private StoreErrors() {}

  /** The request cannot be understood; {@code field} names the part that is wrong. */
  public static StoreException malformed(String field, String detail) {
    return error(ErrorCode.MALFORMED_REQUEST, detail, Map.of("field", field));
  }

  /** A key that cannot be represented unambiguously in a path. */
  public static StoreException keyNotPathSafe(String reason) {
    return error(
        ErrorCode.KEY_NOT_PATH_SAFE,
        reason + " Use /v1/kv-b64/{base64url of the key, no padding} instead.",
        Map.of("useInstead", "/v1/kv-b64/{key}"));
  }

  public static StoreException keyNotFound(Key key, Revision readRevision) {
    return error(
        ErrorCode.KEY_NOT_FOUND,
        "Key " + key + " does not exist at revision " + readRevision + ".",
        Map.of("revision", readRevision.value()));
  }

  public static StoreException revisionInFuture(long requested, Revision current) {
    return error(
        ErrorCode.REVISION_IN_FUTURE,
        "Revision %s does not exist yet; the newest is %s. Read that revision or an older one."
            .formatted(requested, current),
        context("requested", requested, "current", current.value()));
  }

  /** A read asked for the state at a time that the clock of the store has not reached. */
  public static StoreException timeInFuture(Instant requested, Instant now, Revision current) {
    return error(
        ErrorCode.REVISION_IN_FUTURE,
        "The time %s is in the future; the clock of the store shows %s. Omit it to read the newest state."
            .formatted(requested, now),
        context("current", current.value()));
  }

  public static StoreException revisionPruned(Revision requested, Revision oldest) {
    return error(
        ErrorCode.REVISION_PRUNED,
        ("Revision %s is pruned; the oldest revision that can be read without a hold is"
                + " %s. The history of a key may still list older versions.")
            .formatted(requested, oldest),
        context("requested", requested.value(), "oldestRevision", oldest.value()));
  }

  /**
   * A page was requested after its revision was pruned; {@code pruned} is the error of the read.
   */
  public static StoreException pageTooLate(StoreException pruned) {
    return error(
        ErrorCode.REVISION_PRUNED,
        "This page was requested too late: the revision of a scan is held for a limited time after"
            + " each page (pageLease in GET /v1/limits), and was pruned since. Start the scan again"
            + " without a page token. For slow readers, hold the revision first (POST"
            + " /v1/admin/holds), or read everything as one stream (Accept: application/x-ndjson).",
        pruned.context());
  }

  /** The log record of a commit was trimmed; {@code oldest} is the oldest revision available. */
  public static StoreException commitTrimmed(Revision requested, Revision oldest) {
    return error(
        ErrorCode.REVISION_PRUNED,
        ("The log record of revision %s was trimmed; the oldest available revision is %s. Reads and"
                + " changedSince do not need the log, and may still work.")
            .formatted(requested, oldest),
        context("requested", requested.value(), "oldestRevision", oldest.value()));
  }

  /** The log records above {@code after} and up to {@code upTo} are damaged or missing. */
  public static StoreException commitsDamaged(String segment, long after, long upTo) {
    return error(
        ErrorCode.REVISION_PRUNED,
        ("The log records of revisions %s to %s are damaged or missing, in or after segment %s. No"
                + " data is lost: reads and changedSince do not need the log.")
            .formatted(after + 1, upTo, segment),
        context("requested", after, "oldestRevision", upTo + 1));
  }

  /**
   * The next commit of a watcher was trimmed from the log; {@code trimmed} is the error of the
   * read.
   */
  public static StoreException watchTooLate(StoreException trimmed) {
    return error(
        ErrorCode.REVISION_PRUNED,
        trimmed.detail()
            + " The watch cannot continue without a gap: start it again with snapshot=true, or with"
            + " after=oldest if a gap is acceptable.",
        trimmed.context());
  }

  public static StoreException positionOfOtherStore(StoreId named, StoreId current) {
    return error(
        ErrorCode.REVISION_LOST,
        ("This position belongs to store %s, but the open store is %s: a checkpoint was restored,"
                + " or this is another server. Start the watch again with snapshot=true.")
            .formatted(named, current),
        Map.of("currentStoreId", current.toString()));
  }

  public static StoreException noSuchCommit(Revision requested) {
    return error(
        ErrorCode.NOT_FOUND,
        "No commit has revision %s: revisions increase with each commit, but some numbers are skipped."
            .formatted(requested),
        Map.of("requested", requested.value()));
  }

  public static StoreException revisionLost(Revision requested, Revision from, Revision to) {
    return error(
        ErrorCode.REVISION_LOST,
        ("Revision %s was lost in a crash or replaced by a restore, like all revisions above %s up"
                + " to %s. Read the newest state, and repeat any writes that it lacks.")
            .formatted(requested, from, to),
        context("requested", requested.value(), "lostAbove", from.value(), "lostUpTo", to.value()));
  }

  public static StoreException timeLost(Revision from, Revision to) {
    return error(
        ErrorCode.REVISION_LOST,
        ("The state at this time was lost in a crash or replaced by a restore, like all"
                + " revisions above %s up to %s. Read an earlier time, or a time after the"
                + " restart.")
            .formatted(from, to),
        context("lostAbove", from.value(), "lostUpTo", to.value()));
  }

  /** A page token that this store did not issue, or that does not fit the request. */
  public static StoreException invalidPageToken(String detail) {
    return of(ErrorCode.INVALID_PAGE_TOKEN, detail);
  }

  /** The value to {@code add} to is not a decimal integer, or the sum does not fit 64 bits. */
  public static StoreException notANumber(Key key, String reason) {
    return error(
        ErrorCode.NOT_A_NUMBER, "Key " + key + " " + reason, Map.of("key", key.toString()));
  }

  /** An addition would pass a bound of its request; {@code side} tells which bound. */
  public static StoreException numberOutOfRange(Key key, String side, long bound) {
    return error(
        ErrorCode.NUMBER_OUT_OF_RANGE,
        "Key %s plus this delta is %s %s. Nothing was written.".formatted(key, side, bound),
        Map.of("key", key.toString()));
  }

  /**
   * A precondition does not hold; {@code current} is the revision of the key, or null if it is
   * missing.
   */
  public static StoreException preconditionFailed(Key key, @Nullable Revision current) {
    return preconditionFailed(key, current, "Read it again before you retry.");
  }

  /** A precondition does not hold, at least partly because it has a weak tag. */
  public static StoreException weakTagNeverMatches(Key key, @Nullable Revision current) {
    return preconditionFailed(
        key,
        current,
        "If-Match has a weak tag (W/\"...\"), which never matches (RFC 9110, section 13.1.1). Tags"
            + " become weak in a proxy that modifies responses. If you have read the version in the"
            + " ETag of this response, send that tag, without W/. Otherwise read the key again"
            + " before you retry.");
  }

  private static StoreException preconditionFailed(
      Key key, @Nullable Revision current, String advice) {
    String detail =
        current == null
            ? "Key " + key + " does not exist."
            : "Key " + key + " is at revision " + current + ".";
    return error(
        ErrorCode.PRECONDITION_FAILED,
        detail + " " + advice,
        current == null ? Map.of() : Map.of("currentRevision", current.value()));
  }

  public static StoreException storeNotNamed() {
    return of(
        ErrorCode.PRECONDITION_REQUIRED,
        "The request must name the store that it replaces, so that a late retry cannot"
            + " replace the restored store. Send the id from GET /v1/status as If-Match:"
            + " \"<store id>\", or in a JSON body as {\"storeId\":\"<store id>\"}.");
  }

  public static StoreException otherStore(StoreId current) {
    return error(
        ErrorCode.PRECONDITION_FAILED,
        ("The open store is %s, not the one that the request names. The store may have"
                + " been restored since. Read GET /v1/status before you retry.")
            .formatted(current),
        Map.of("currentStoreId", current.toString()));
  }

  public static StoreException loadStopped(boolean isSilent) {
    return of(
        ErrorCode.REQUEST_TIMEOUT,
        (isSilent ? "The client sent nothing for too long." : "The body ended too early.")
            + " The operations reported above are committed. Send the rest in a new load.");
  }

  /** Returns {@code problem} with the position in the body of a bulk load at which it arose. */
  public static StoreException atOffset(StoreException problem, long offset) {
    Map<String, Object> context = new LinkedHashMap<>(problem.context());
    context.put("offset", offset);
    return error(problem.code(), problem.detail(), context);
  }

  public static StoreException jobRunning(String job) {
    return error(
        ErrorCode.JOB_RUNNING,
        "The " + job + " job is running. Try again when it has finished.",
        Map.of("job", job));
  }

  public static StoreException checkpointNotFound() {
    return of(
        ErrorCode.CHECKPOINT_NOT_FOUND,
        "There is no checkpoint with this id. GET /v1/admin/checkpoints lists all checkpoints.");
  }

  /** The checkpoint is damaged; {@code problem} is the first problem found. */
  public static StoreException checkpointDamaged(String id, String problem) {
    return error(
        ErrorCode.CHECKPOINT_DAMAGED,
        ("Checkpoint %s is damaged: %s Use another checkpoint. To see all problems,"
                + " verify the damaged checkpoint.")
            .formatted(id, problem),
        Map.of("checkpoint", id));
  }

  public static StoreException shuttingDown() {
    return of(
        ErrorCode.SHUTTING_DOWN,
        "The service is shutting down. Try again after its restart, or on another server.");
  }

  /** The store does not accept calls. */
  public static StoreException unavailable(String reason) {
    return of(ErrorCode.STORE_UNAVAILABLE, reason);
  }

  public static StoreException engineFailed() {
    return of(
        ErrorCode.STORAGE_IO,
        "A background flush or compaction of RocksDB has failed. The cause is in the file db/LOG of"
            + " the data directory.");
  }

  public static StoreException notAVarveStore(String directory, String reason) {
    return error(
        ErrorCode.NOT_A_VARVE_STORE,
        ("Directory %s is not a Varve store: %s Point varve.data-dir at an empty directory or at a"
                + " Varve store.")
            .formatted(directory, reason),
        Map.of("directory", directory));
  }

  /** The store has format version {@code found}, and this program reads {@code known}. */
  public static StoreException unknownFormat(int found, int known) {
    return error(
        ErrorCode.UNKNOWN_FORMAT,
        ("The store has format version %s; this program knows version %s. Run the version of Varve"
                + " that wrote it.")
            .formatted(found, known),
        context("found", found, "known", known));
  }

  /** A checkpoint has format version {@code found}, and this program reads {@code known}. */
  public static StoreException unknownCheckpointFormat(String id, int found, int known) {
    return error(
        ErrorCode.UNKNOWN_FORMAT,
        ("Checkpoint %s has format version %s; this program knows version %s. Restore it with the"
                + " version of Varve that wrote it.")
            .formatted(id, found, known),
        Map.of("checkpoint", id));
  }

  public static StoreException storeLocked(String directory, @Nullable Throwable cause) {
    return create(
        ErrorCode.STORE_LOCKED,
        ("The store in %s is open in another process. Stop that process, or use another"
                + " varve.data-dir.")
            .formatted(directory),
        Map.of("directory", directory),
        cause);
  }

  public static StoreException logLocked(String directory) {
    return error(
        ErrorCode.STORE_LOCKED,
        "The log of this store in "
            + directory
            + " is already open. Give each copy of a store its own varve.log.dir.",
        Map.of("directory", directory));
  }

  public static StoreException storeOpenHere(String directory) {
    return error(
        ErrorCode.STORE_LOCKED,
        "The store in "
            + directory
            + " is already open in this process. Close it first, or use another varve.data-dir.",
        Map.of("directory", directory));
  }

  /** A directory cannot be written, for lack of permission or because of its file system. */
  public static StoreException notWritable(String directory, @Nullable Throwable cause) {
    if (isOnReadOnlyFileSystem(directory, cause)) {
      return create(
          ErrorCode.DATA_DIRECTORY_NOT_WRITABLE,
          "Directory %s is on a read-only file system. %s".formatted(directory, REMOUNT),
          Map.of("directory", directory, REMEDY, REMOUNT),
          cause);
    }
    return create(
        ErrorCode.DATA_DIRECTORY_NOT_WRITABLE,
        ("Directory %s cannot be written. Give the user that runs Varve write permission, or use"
                + " another varve.data-dir.")
            .formatted(directory),
        Map.of("directory", directory),
        cause);
  }

  private static boolean isOnReadOnlyFileSystem(String directory, @Nullable Throwable cause) {
    try {
      return String.valueOf(cause).contains("Read-only file system")
          || Files.getFileStore(Path.of(directory)).isReadOnly();
    } catch (IOException _) {
      return false;
    }
  }

  /** A file of the store is damaged; {@code where} names it. */
  public static StoreException corrupted(String where, @Nullable Throwable cause) {
    return create(
        ErrorCode.STORAGE_CORRUPTED, DAMAGED + where + RESTORE_ADVICE + ".", Map.of(), cause);
  }

  /** A file of the store is damaged, and {@code alternative} is a remedy that needs no restore. */
  public static StoreException corruptedWithAlternative(String where, String alternative) {
    return of(
        ErrorCode.STORAGE_CORRUPTED,
        DAMAGED + where + RESTORE_ADVICE + ", or " + alternative + ".");
  }

  /** Returns the damage that {@link #corrupted} was given, without the advice to restore. */
  public static String damage(StoreException corrupted) {
    String message = String.valueOf(corrupted.getMessage());
    return message.startsWith(DAMAGED) && message.contains(RESTORE_ADVICE)
        ? message.substring(DAMAGED.length(), message.lastIndexOf(RESTORE_ADVICE))
        : message;
  }

  /** The file system failed during {@code operation}. */
  public static StoreException io(String operation, String reason, @Nullable Throwable cause) {
    return create(
        ErrorCode.STORAGE_IO,
        "The store failed to " + operation + ": " + reason,
        Map.of("operation", PathRedactor.removeFrom(operation)),
        cause);
  }

  /** The disk is too full to open the store for writing; {@code cause} is the failed attempt. */
  public static StoreException noSpaceToOpen(StoreException cause) {
    return create(
        ErrorCode.STORAGE_IO,
        "The disk has too little free space to open the store for writing. Free some space, or"
            + " enlarge the volume.",
        Map.of("operation", "open"),
        cause);
  }

  /** It is not known whether an earlier start has restored checkpoint {@code id}. */
  public static StoreException restoredUnknown(String file, String id) {
    String remedy =
        "Remove the setting varve.restore to keep the store, or delete that file to replace the"
            + " store with the checkpoint.";
    return error(
        ErrorCode.STORAGE_CORRUPTED,
        "File %s is damaged, so it is not known whether checkpoint %s was restored before. %s"
            .formatted(file, id, remedy),
        Map.of(REMEDY, remedy));
  }

  /** The native library of RocksDB could not be unpacked into {@code directory}, or loaded. */
  public static StoreException libraryNotLoaded(String directory, Throwable cause) {
    return notLoaded(
        directory,
        cause,
        "The library needs 20 MB in a directory that belongs to this user alone, on a file"
            + " system that is not mounted with noexec. Correct that, or set -Djava.io.tmpdir"
            + " to another directory.");
  }

  /** The native library of RocksDB in {@code directory} of the archive could not be loaded. */
  public static StoreException installedLibraryNotLoaded(String directory, Throwable cause) {
    return notLoaded(
        directory,
        cause,
        "Install libstdc++ if it is missing. Otherwise unpack the archive of Varve again, on a"
            + " file system that is not mounted with noexec.");
  }

  private static StoreException notLoaded(String directory, Throwable cause, String remedy) {
    String fact =
        "The library of RocksDB could not be loaded from %s (%s).".formatted(directory, cause);
    return create(
        ErrorCode.STORAGE_IO, fact, Map.of("directory", directory, REMEDY, remedy), cause);
  }

  /** Varve does not include {@code file}, the native library of RocksDB for this platform. */
  public static StoreException libraryNotIncluded(String file) {
    return error(
        ErrorCode.STORAGE_IO,
        "This platform needs "
            + file
            + ", but Varve includes RocksDB only for Linux with glibc and macOS on x86-64 and"
            + " ARM64, and for Windows on x86-64.",
        Map.of(
            REMEDY,
            "Run Varve on one of these platforms, or in its container image. Or extract "
                + file
                + " from Maven Central's org.rocksdb:rocksdbjni, of the version that Varve has, and"
                + " name its directory in -Djava.library.path."));
  }

  /** Any other failure of the storage engine during {@code operation}. */
  public static StoreException internal(String operation, @Nullable Throwable cause) {
    return create(
        ErrorCode.INTERNAL_ERROR,
        "The store failed to " + operation + ". This is a bug; please report it.",
        Map.of("operation", operation),
        cause);
  }

  /** An error without further context. */
  public static StoreException of(ErrorCode code, String detail) {
    return error(code, detail, Map.of());
  }

  public static StoreException error(ErrorCode code, String detail, Map<String, ?> context) {
    return create(code, detail, context, null);
  }

  public static Map<String, Object> context(Object... namesAndValues) {
    Map<String, Object> context = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      context.put((String) namesAndValues[i], namesAndValues[i + 1]);
    }
    return context;
  }

  static StoreException create(
      ErrorCode code, String message, Map<String, ?> context, @Nullable Throwable cause) {
    String detail = ABOUT_FILES.contains(code) ? PathRedactor.removeFrom(message) : message;
    return new StoreException(code, message, detail, context, cause);
  }
}
