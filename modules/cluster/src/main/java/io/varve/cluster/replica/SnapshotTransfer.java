package io.varve.cluster.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.checkpoint.DataDirectoryRestore;
import io.varve.cluster.corrections.SnapshotChunkListener;
import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.jspecify.annotations.Nullable;

/**
 * Stores Raft snapshots: copies of the store that the leader sends to members that are too far
 * behind for the Raft log. Thread-safe.
 */
final class SnapshotTransfer implements StateMachineStorage, SnapshotChunkListener {
  /*
   * Snapshots are on the disk of the store, where hard links and renames replace copying:
   *
   *   group-copy/sent                   a snapshot that is sent
   *   group-copy.tmp/snapshot-ID/sent   a snapshot that is arriving
   *   group-copy.ready                  a snapshot that has arrived, and is on stable storage
   *
   * After the last chunk, Ratis deletes the Raft log that the snapshot covers, and acknowledges the
   * snapshot. The snapshot must be in group-copy.ready by then. A start installs that directory,
   * and deletes the other two, which a crash can leave incomplete.
   */
  static final String DIRECTORY = "group-copy";
  static final String READY = "group-copy.ready";
  private static final String ARRIVING = "group-copy.tmp";
  private static final String SENT = "sent";

  /** A snapshot that was not read for this long is no longer needed. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  private final Path dataDirectory;
  private final Path directory;
  private final Path ready;
  private final ArrivingSnapshots arriving;
  private final Function<Path, AppliedIndex> creator;

  /** Held while a snapshot is created or deleted. */
  private final ReentrantLock changing = new ReentrantLock();

  @GuardedBy("changing")
  private @Nullable Snapshot outgoing;

  /** The transfer whose chunk Ratis is handling, and the size that this chunk announces. */
  private volatile String requestId = "";

  private volatile long announcedBytes;

  /** A snapshot with its files; {@code usedNanos} is when they were last asked for. */
  private static final class Snapshot {
    private final AppliedIndex position;
    private final List<FileInfo> files;
    private volatile long usedNanos = System.nanoTime();

    Snapshot(AppliedIndex position, List<FileInfo> files) {
      this.position = position;
      this.files = files;
    }

    boolean isUsed() {
      return System.nanoTime() - usedNanos < IDLE_TIMEOUT.toNanos();
    }
  }

  /**
   * Creates the snapshot storage of a store.
   *
   * @param creator copies the engine's files to a directory, and returns their position in the Raft
   *     log
   */
  SnapshotTransfer(Path dataDirectory, Function<Path, AppliedIndex> creator) {
    // Ratis 3.3.0 sends files under a relative path in a way that the receiver refuses.
    this.dataDirectory = dataDirectory.toAbsolutePath().normalize();
    this.directory = this.dataDirectory.resolve(DIRECTORY);
    this.ready = this.dataDirectory.resolve(READY);
    this.arriving = new ArrivingSnapshots(this.dataDirectory.resolve(ARRIVING), System::nanoTime);
    this.creator = creator;
  }

  /** Syncs each file when the next one begins, so that no chunk waits for the whole store. */
  @Override
  public void beforeChunk(SnapshotChunkProto chunk) throws IOException {
    requestId = chunk.getRequestId();
    announcedBytes = chunk.getTotalSize();
    if (chunk.getFileChunksList().stream().anyMatch(file -> file.getOffset() == 0)) {
      ArrivingSnapshots.syncCompleteFiles(arrivingDatabase());
    }
  }

  private Path arrivingDatabase() {
    return arriving.directory().resolve("snapshot-" + requestId, SENT);
  }

  /**
   * Puts the snapshot whose last chunk has just arrived on stable storage; {@link #install}
   * follows.
   */
  void persistArrived() {
    Path database = arrivingDatabase();
    try {
      ArrivingSnapshots.syncCompleteFiles(database);
      requireComplete(database);
      DurableFiles.sync(database);
      DurableFiles.rename(database, ready);
    } catch (IOException e) {
      throw StoreErrors.io("store the snapshot from the leader", String.valueOf(e.getMessage()), e);
    }
    arriving.noteCompletion();
  }

  /** Ratis checks each file, but would not notice that a stalled transfer was deleted meanwhile. */
  private void requireComplete(Path database) throws IOException {
    long bytes = list(database).stream().mapToLong(FileInfo::getFileSize).sum();
    if (bytes != announcedBytes) {
      throw new IOException(
          "Its files have %s bytes instead of %s.".formatted(bytes, announcedBytes));
    }
  }

  @Override
  public boolean isReady() {
    return Files.exists(ready);
  }

  /**
   * Replaces the store with the snapshot that has arrived, with effect from the next time the store
   * is opened.
   */
  void install() {
    arriving.deleteEnded();
    DataDirectoryRestore.replace(dataDirectory, ready);
  }

  /**
   * Returns the snapshot as Ratis sees it. The snapshot is created when its files are first
   * requested.
   */
  SnapshotInfo at(AppliedIndex flushed) {
    return new SnapshotInfo() {
      private @Nullable Snapshot copy;

      @Override
      public TermIndex getTermIndex() {
        return copy == null ? flushed.entry() : copy.position.entry();
      }

      @Override
      public List<FileInfo> getFiles() {
        if (copy == null) {
          copy = getOrCreate();
        }
        copy.usedNanos = System.nanoTime();
        return copy.files;
      }
    };
  }

  /** Returns a snapshot that is already being sent to another member, or creates a new snapshot. */
  private Snapshot getOrCreate() {
    changing.lock();
    try {
      if (outgoing == null || !outgoing.isUsed()) {
        DurableFiles.deleteTree(directory);
        Files.createDirectories(directory);
        Path files = directory.resolve(SENT);
        AppliedIndex position = creator.apply(files);
        outgoing = new Snapshot(position, list(files));
      }
      return outgoing;
    } catch (IOException e) {
      throw StoreErrors.io("create a snapshot for another node", String.valueOf(e.getMessage()), e);
    } finally {
      changing.unlock();
    }
  }

  private static List<FileInfo> list(Path database) throws IOException {
    try (Stream<Path> files = Files.list(database)) {
      return files.map(file -> new FileInfo(file, null)).toList();
    }
  }

  /**
   * Whether a snapshot is being sent, in which case the Raft log must retain the entries after the
   * snapshot. Deletes a snapshot that is no longer needed. Never waits for a snapshot that is being
   * created, because that snapshot waits for commits that the caller has to apply.
   */
  boolean isSending() {
    if (!changing.tryLock()) {
      return true;
    }
    try {
      if (outgoing == null || outgoing.isUsed()) {
        return outgoing != null;
      }
      withdraw();
      return false;
    } finally {
      changing.unlock();
    }
  }

  /** Whether files of a snapshot are on the disk, to be sent or received. */
  boolean hasFiles() {
    return isSending() || isReady() || DurableFiles.hasFiles(directory) || arriving.hasFiles();
  }

  /** Whether a snapshot is being created or deleted. Never waits. */
  boolean isChanging() {
    return changing.isLocked();
  }

  /** Deletes the snapshot that is being sent, if there is one, without waiting until it is idle. */
  void withdraw() {
    changing.lock();
    try {
      if (outgoing != null) {
        outgoing = null;
        DurableFiles.deleteTree(directory);
      }
    } finally {
      changing.unlock();
    }
  }

  @Override
  public void init(RaftStorage storage) {}

  @Override
  public @Nullable SnapshotInfo getLatestSnapshot() {
    return null;
  }

  @Override
  public void format() {}

  @Override
  public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {}

  @Override
  public File getSnapshotDir() {
    return directory.toFile();
  }

  @Override
  public File getTmpDir() {
    return arriving.directory().toFile();
  }
}
