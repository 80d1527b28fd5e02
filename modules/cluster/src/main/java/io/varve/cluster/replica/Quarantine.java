package io.varve.cluster.replica;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.raft.RaftFiles;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records, across restarts, that the store of this node differs or is corrupt, until a copy has
 * replaced it. Thread-safe.
 */
public final class Quarantine {
  /*
   * Two files are beside the Raft log, since the store cannot be trusted with them:
   *
   *   REPAIR     exists during a quarantine; holds the reason, for operators
   *   POSITION   | term (8) | index (8) | revision (8) | CRC-32C of these (4) |
   *
   * POSITION repeats the position that the store has persisted, and is written before the Raft log
   * is trimmed up to it. So the Raft server can start without a store that opens, and goes on
   * voting and acknowledging entries.
   *
   * REPAIR is deleted only when the copy is open. A crash at any earlier point repeats the repair.
   *
   * Corruption in an open store is only recorded, in memory. The store is served until a verified
   * copy has arrived: all nodes may have the same corruption, since their files are copies of each
   * other.
   */
  private static final Logger log = LoggerFactory.getLogger(Quarantine.class);

  static final String REFUSAL =
      "This node is replacing its store with a copy from another node. Try another node.";

  private static final String MARKER = "REPAIR";

  private final Path marker;
  private final Path positionFile;
  private final Path workDirectory;
  private final ClusterSettings settings;
  private final AtomicLong count = new AtomicLong();
  private final AtomicLong failedOpenings = new AtomicLong();

  /** Written under the lock of this object, read without it. */
  private volatile boolean isActive;

  private volatile boolean isClosed;
  private volatile boolean isAwaitingCopy;
  private volatile @Nullable StoreException corruption;
  private volatile Runnable listener = () -> {};

  Quarantine(Path dataDirectory, ClusterSettings settings) {
    this.marker = settings.directory().resolve(MARKER);
    this.positionFile = settings.directory().resolve("POSITION");
    this.workDirectory = dataDirectory.resolve("repair");
    this.settings = settings;
  }

  /** Resumes the quarantine of an earlier run, and deletes that run's unfinished copies. */
  synchronized void prepare() {
    DurableFiles.deleteTree(workDirectory);
    if (Files.exists(marker)) {
      log.warn(
          "The repair of node {} was interrupted ({} exists) and starts again. The node does not"
              + " serve until it has a copy of another node's store",
          settings.nodeId(),
          marker);
      count.incrementAndGet();
      isActive = true;
      isClosed = true;
    }
  }

  /** Calls {@code changed} whenever a quarantine has started or ended. It must not block. */
  public void onChange(Runnable changed) {
    listener = changed;
  }

  /** Returns the directory for copies in transfer, which is on the disk of the store. */
  public Path workDirectory() {
    return workDirectory;
  }

  /** Whether the store must not be served. */
  public boolean isActive() {
    return isActive;
  }

  /**
   * Whether the store also accepts no more entries. A leader transfers leadership before its store
   * is closed.
   */
  public boolean isClosed() {
    return isClosed;
  }

  /** Whether the store is in quarantine, or is corrupt and still served. */
  public boolean needsRepair() {
    return isActive || corruption != null;
  }

  /** Whether the Raft log must keep its entries, for a copy that will replace the store. */
  boolean retainsRaftLog() {
    return isClosed || isAwaitingCopy;
  }

  /** Sets whether a repair is fetching a copy, during which the Raft log is not trimmed. */
  public void setAwaitingCopy(boolean isAwaiting) {
    isAwaitingCopy = isAwaiting;
  }

  /** Returns how many quarantines this process has started or resumed. */
  public long count() {
    return count.get();
  }

  /** Returns how often a placeholder was opened instead of the store. */
  long failedOpenings() {
    return failedOpenings.get();
  }

  /** Throws {@code STORE_UNAVAILABLE} during a quarantine. */
  public void requireTrusted() {
    if (isActive) {
      throw StoreErrors.unavailable(REFUSAL);
    }
  }

  /**
   * Starts a quarantine, unless a quarantine is already active. Throws {@code STORAGE_IO} if the
   * marker cannot be written; the quarantine then lasts until the process ends.
   *
   * @param reason a sentence that says what is wrong with the store
   */
  public synchronized void start(String reason) {
    if (!isActive) {
      log.error(
          "{} Node {} stops serving, and repairs itself with a copy from another node",
          reason,
          settings.nodeId());
      count.incrementAndGet();
      isActive = true;
      listener.run();
      DurableFiles.write(marker, (reason + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Records a {@code STORAGE_CORRUPTED} of the open store, until the store is replaced. */
  public synchronized void recordCorruption(StoreException found) {
    if (!needsRepair()) {
      log.error(
          "{} Node {} keeps serving what it can read, and repairs itself once another node has an"
              + " intact copy. Check its disk",
          describe(found),
          settings.nodeId());
      corruption = found;
    }
  }

  /** Starts a quarantine for the corruption that was recorded, if any, as {@link #start} does. */
  public synchronized void startIfCorrupt() {
    StoreException found = corruption;
    if (found != null) {
      start(describe(found));
    }
  }

  private static String describe(StoreException corrupted) {
    return "The store is corrupt: " + StoreErrors.damage(corrupted);
  }

  /** Returns the reason of the quarantine that is recorded in {@code raftDirectory}, or null. */
  public static @Nullable String recordedReason(Path raftDirectory) throws IOException {
    try {
      byte[] reason = Files.readAllBytes(raftDirectory.resolve(MARKER));
      return new String(reason, StandardCharsets.UTF_8).strip();
    } catch (NoSuchFileException _) {
      return null;
    }
  }

  void markClosed() {
    isClosed = true;
  }

  /**
   * Ends the quarantine, if there is one, and clears the corruption, because the store was
   * replaced.
   */
  synchronized void end() {
    corruption = null;
    if (isActive) {
      DurableFiles.deleteTree(placeholder());
      DurableFiles.delete(marker);
      isClosed = false;
      isActive = false;
      listener.run();
    }
  }

  /** Implements {@link io.varve.log.LogReplication#placeholderAfter}. */
  Path placeholderAfter(StoreException failure) {
    if (failure.code() != ErrorCode.STORAGE_CORRUPTED
        || settings.listed().size() == 1
        || position().equals(AppliedIndex.START)) {
      throw failure;
    }
    start(describe(failure));
    markClosed();
    failedOpenings.incrementAndGet();
    return placeholder();
  }

  private Path placeholder() {
    return workDirectory.resolve("placeholder");
  }

  /**
   * Returns the position that was persisted last, or the start of the log if no position can be
   * read.
   */
  AppliedIndex position() {
    byte[] content = RaftFiles.read(positionFile, Files::readAllBytes).orElse(new byte[0]);
    AppliedIndex found =
        AppliedIndex.read(ByteBuffer.wrap(Arrays.copyOf(content, AppliedIndex.ROW_BYTES)));
    return Arrays.equals(content, encode(found)) ? found : AppliedIndex.START;
  }

  /** Writes the position of the store to stable storage. One thread at a time. */
  void persistPosition(AppliedIndex position) {
    if (!position.equals(position())) {
      DurableFiles.write(positionFile, encode(position));
    }
  }

  private static byte[] encode(AppliedIndex position) {
    byte[] row = position.toRow();
    CRC32C sum = new CRC32C();
    sum.update(row);
    return ByteBuffer.allocate(AppliedIndex.ROW_BYTES + Integer.BYTES)
        .put(row)
        .putInt((int) sum.getValue())
        .array();
  }
}
