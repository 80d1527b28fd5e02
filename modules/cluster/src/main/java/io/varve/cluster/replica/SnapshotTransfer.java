package io.varve.cluster.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.checkpoint.DataDirectoryRestore;
import io.varve.cluster.raft.DurableFiles;
import io.varve.model.StoreErrors;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Stream;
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
final class SnapshotTransfer implements StateMachineStorage {
  /*
   * Ratis sends the files of a snapshot. At the other end it puts them in the same place, all at
   * once when they have arrived and their checksums match. They must be on the disk of the store,
   * where hard links and a rename do the rest:
   *
   *   group-copy/sent/db    a snapshot that is sent
   *   group-copy.tmp/       a snapshot that is arriving
   *   group-copy/sent/db    a snapshot that has arrived; it has no file "own" beside it
   *
   * A process that is killed in between leaves a snapshot that has arrived: the next start installs
   * it.
   */
  static final String DIRECTORY = "group-copy";
  private static final String ARRIVING = "group-copy.tmp";
  private static final String SENT = "sent";
  private static final String OWN = "own";

  /** The checksums that Ratis leaves beside each file. */
  private static final String CHECKSUM_SUFFIX = ".md5";

  /** A snapshot that was not read for this long is no longer needed. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  private final Path dataDirectory;
  private final Path directory;
  private final ArrivingSnapshots arriving;
  private final Function<Path, AppliedIndex> creator;

  /** Held while a snapshot is created or deleted. */
  private final ReentrantLock changing = new ReentrantLock();

  @GuardedBy("changing")
  private @Nullable Snapshot outgoing;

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
    this.arriving = new ArrivingSnapshots(this.dataDirectory.resolve(ARRIVING), System::nanoTime);
    this.creator = creator;
  }

  /**
   * Installs a snapshot that has arrived, if that has not happened yet, and deletes all other
   * leftover files. Must be called before the store is opened.
   */
  void recover() {
    if (Files.exists(directory.resolve(SENT)) && !Files.exists(directory.resolve(OWN))) {
      install();
    }
    DurableFiles.deleteTree(directory);
    DurableFiles.deleteTree(arriving.directory());
  }

  /** Notes that the last chunk of a snapshot has arrived; {@link #install} follows. */
  void noteArrival() {
    arriving.noteCompletion();
  }

  /**
   * Replaces the store with the snapshot that has arrived, with effect from the next time the store
   * is opened.
   */
  void install() {
    arriving.deleteEnded();
    Path database = directory.resolve(SENT);
    try (Stream<Path> files = Files.list(database)) {
      for (Path file : files.filter(each -> each.toString().endsWith(CHECKSUM_SUFFIX)).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw StoreErrors.io(
          "install the snapshot from the leader", String.valueOf(e.getMessage()), e);
    }
    DataDirectoryRestore.replace(dataDirectory, database);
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
        Files.createFile(directory.resolve(OWN));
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
      outgoing = null;
      DurableFiles.deleteTree(directory);
      return false;
    } finally {
      changing.unlock();
    }
  }

  /** Whether files of a snapshot are on the disk, to be sent or received. */
  boolean hasFiles() {
    return isSending() || DurableFiles.hasFiles(directory) || arriving.hasFiles();
  }

  /** Whether a snapshot is being created or deleted. Never waits. */
  boolean isChanging() {
    return changing.isLocked();
  }

  /**
   * Deletes the snapshot that is being sent, if there is one, because its store is no longer
   * trusted.
   */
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
