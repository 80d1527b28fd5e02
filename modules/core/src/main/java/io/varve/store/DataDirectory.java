package io.varve.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.varve.checkpoint.CheckpointSettings;
import io.varve.checkpoint.DataDirectoryRestore;
import io.varve.migration.Formats;
import io.varve.model.StoreErrors;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.rocksdb.OfflineMetaReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the data directory, and rejects a directory that belongs to something else. */
public final class DataDirectory {
  private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);

  /**
   * The file by which an operator allows a new store although the backup has a store. Unlike a
   * setting, the file cannot stay for the next loss of the disk.
   */
  public static final String NEW_STORE = "NEW_STORE";

  private static final Set<String> STORE_NAMES =
      Set.of("db", "log", "SYNCED", "checkpoints", "raft");

  /**
   * The names of the directories that remain if a restore, or a copy from another node, was
   * interrupted.
   */
  private static final Set<String> TEMPORARY_NAMES =
      Set.of(
          "db.old",
          "restore.ready",
          "restore.tmp",
          "upload.tmp",
          "group-copy",
          "group-copy.ready",
          "group-copy.tmp",
          "repair");

  /** The name of a directory that exists at the root of a dedicated file system. */
  private static final String LOST_AND_FOUND = "lost+found";

  private static final int PROBE_BYTES = 4096;

  private DataDirectory() {}

  /**
   * Creates the directory if needed. Throws {@code DATA_DIRECTORY_NOT_WRITABLE} or {@code
   * NOT_A_VARVE_STORE}.
   */
  public static void prepare(Path directory) {
    try {
      Files.createDirectories(directory);
      if (!Files.isWritable(directory)) {
        throw StoreErrors.notWritable(directory.toString(), null);
      }
      Set<String> names = names(directory);
      if (!names.contains("db") && isBackup(directory)) {
        throw StoreErrors.notAVarveStore(
            directory.toString(), "it is a continuous backup, which varve.restore can restore.");
      }
      names.removeAll(Set.of(LOST_AND_FOUND, CheckpointSettings.BACKUP_DIRECTORIES, NEW_STORE));
      if (!names.isEmpty()
          && Collections.disjoint(names, STORE_NAMES)
          && Collections.disjoint(names, TEMPORARY_NAMES)) {
        throw StoreErrors.notAVarveStore(
            directory.toString(),
            "it is not empty and holds none of " + new TreeSet<>(STORE_NAMES) + ".");
      }
    } catch (IOException e) {
      throw StoreErrors.notWritable(directory.toString(), e);
    }
  }

  /** Deletes {@link #NEW_STORE}, and returns whether that file existed. */
  public static boolean takeNewStoreMarker(Path directory) {
    try {
      return Files.deleteIfExists(directory.resolve(NEW_STORE));
    } catch (IOException e) {
      throw StoreErrors.notWritable(directory.toString(), e);
    }
  }

  /** The backup of a store has directories with the same names as a data directory. */
  private static boolean isBackup(Path directory) throws IOException {
    Path logs = directory.resolve("log");
    return Stream.of("files", "checkpoints").map(directory::resolve).allMatch(Files::isDirectory)
        || (Files.isDirectory(logs)
            && names(logs).stream().anyMatch(name -> name.matches("\\d{16}(-\\d{16}){2}")));
  }

  /**
   * Whether the directory has a store, even if the store is empty or damaged. A failed restore
   * leaves no store. Throws {@code STORAGE_IO}.
   */
  public static boolean hasStore(Path directory) {
    Path database = DataDirectoryRestore.nextDatabase(directory);
    try {
      return Files.exists(database) && !Set.of("LOCK").containsAll(names(database));
    } catch (IOException e) {
      throw StoreErrors.io("list the files in " + database, e.toString(), e);
    }
  }

  /**
   * Refuses a store of another format while its directory is still untouched. Opening the store
   * would fail too, but only after RocksDB has rewritten files.
   */
  public static void requireKnownFormat(Path directory) {
    Path database = DataDirectoryRestore.nextDatabase(directory);
    byte[] row = OfflineMetaReader.find(database, StoreFormat.key());
    if (row != null) {
      Formats.requireRow(row);
    }
  }

  /**
   * Returns whether the closed store in {@code directory} belongs to a node of a cluster. The Raft
   * log can be in another directory, so this method also looks for the store's position in that
   * log. It changes no file.
   */
  public static boolean belongsToCluster(Path directory) {
    return Files.exists(directory.resolve("raft")) || hasRaftPosition(directory);
  }

  /** Returns whether the closed store in {@code directory} records a position in a Raft log. */
  public static boolean hasRaftPosition(Path directory) {
    Path database = DataDirectoryRestore.nextDatabase(directory);
    return OfflineMetaReader.find(database, StoreMeta.positionKey()) != null;
  }

  /**
   * Writes and syncs a temporary file in {@code directory}. Throws {@code
   * DATA_DIRECTORY_NOT_WRITABLE} or {@code STORAGE_IO} with the reason if that fails.
   */
  static void requireWritable(Path directory) {
    Path file = directory.resolve("probe.tmp");
    try (FileChannel probe = FileChannel.open(file, CREATE, WRITE, DELETE_ON_CLOSE)) {
      probe.write(ByteBuffer.allocate(PROBE_BYTES));
      probe.force(true);
    } catch (IOException e) {
      throw e instanceof AccessDeniedException || e.toString().contains("Read-only file system")
          ? StoreErrors.notWritable(directory.toString(), e)
          : StoreErrors.io("write to its disk", String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Returns the size in bytes of the disk for {@code directory}; {@link Long#MAX_VALUE} if unknown.
   */
  public static long diskBytes(Path directory) {
    try {
      long bytes = Files.getFileStore(nearestExisting(directory)).getTotalSpace();
      return bytes > 0 ? bytes : Long.MAX_VALUE;
    } catch (IOException _) {
      return Long.MAX_VALUE;
    }
  }

  /** Returns the directory itself, or its nearest ancestor that exists. */
  static Path nearestExisting(Path directory) {
    Path found = directory.toAbsolutePath();
    while (!Files.exists(found) && found.getParent() != null) {
      found = found.getParent();
    }
    return found;
  }

  private static Set<String> names(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .map(entry -> String.valueOf(entry.getFileName()))
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  /** Returns the directory of RocksDB in the data directory {@code directory}. */
  public static Path database(Path directory) {
    return directory.resolve("db");
  }

  /** Logs a warning if checkpoints cannot use hard links to the files of the store. */
  public static void warnIfCheckpointsAreCopies(CheckpointSettings settings) {
    try {
      Path checkpoints = nearestExisting(settings.directory().toAbsolutePath().normalize());
      Path data = nearestExisting(settings.dataDirectory().toAbsolutePath().normalize());
      if (!Files.getFileStore(checkpoints).equals(Files.getFileStore(data))) {
        log.warn(
            "Checkpoints in {} are on another file system than the store, so each is a full copy."
                + " For hard links, set varve.checkpoint.dir to a directory on the store's file"
                + " system.",
            settings.directory());
      }
    } catch (IOException e) {
      log.warn(
          "Cannot determine the file system of {}; checkpoints may be full copies.",
          settings.directory(),
          e);
    }
  }
}
