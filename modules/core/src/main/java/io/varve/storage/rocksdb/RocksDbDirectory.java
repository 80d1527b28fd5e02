package io.varve.storage.rocksdb;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.storage.ColumnFamily;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The directory of a store. Checks that it holds a store or is new before RocksDB changes anything
 * there, and manages the staging directory for SST files.
 */
record RocksDbDirectory(Path path) {
  /**
   * A column family that an older store has until a migration drops it. RocksDB opens a database
   * for writing only with all of its column families.
   */
  static final String UNUSED_FAMILY = "log";

  /**
   * The staging directory. RocksDB ignores unknown names, and files in a subdirectory can be
   * hard-linked into the store.
   */
  private static final String STAGING = "ingest";

  /** RocksDB adds this to the name of a file while it deletes the file in steps. */
  static final String TRASH = ".trash";

  /** The files left behind by an unfinished attempt to create a store. */
  private static final Pattern UNFINISHED =
      Pattern.compile("LOCK|IDENTITY|LOG(\\.old\\..*)?|MANIFEST-000001|\\d+\\.dbtmp|" + STAGING);

  Path staging() {
    return path.resolve(STAGING);
  }

  /** Creates the directory if it is missing; throws {@code DATA_DIRECTORY_NOT_WRITABLE}. */
  void create() {
    try {
      Files.createDirectories(path);
    } catch (IOException e) {
      throw StoreErrors.notWritable(path.toString(), e);
    }
  }

  /**
   * Checks the content of the directory. Returns whether RocksDB may create what is missing. Throws
   * {@code DATA_DIRECTORY_NOT_WRITABLE}, {@code NOT_A_VARVE_STORE} or {@code STORAGE_CORRUPTED}.
   *
   * @param acceptsLoss whether a damaged write-ahead log may end at its damage
   */
  boolean prepare(boolean acceptsLoss) {
    try {
      if (!Files.isWritable(path)) {
        throw StoreErrors.notWritable(path.toString(), null);
      }
      if (!Files.exists(path.resolve("CURRENT"))) {
        return checkUnfinished();
      }
      new ManifestVerifier(path).requireIntact();
      boolean isUnfinished = checkFamilies();
      if (acceptsLoss) {
        WalVerifier.acceptDamage(path);
      } else {
        requireIntactWals();
      }
      return isUnfinished;
    } catch (AccessDeniedException e) {
      throw StoreErrors.notWritable(path.toString(), e);
    } catch (IOException e) {
      throw StoreErrors.io("check the files in " + path, e.toString(), e);
    }
  }

  private void requireIntactWals() throws IOException {
    try {
      WalVerifier.requireIntact(path);
    } catch (StoreException e) {
      throw StoreErrors.corruptedWithAlternative(StoreErrors.damage(e), StoreErrors.ACCEPT_LOSS);
    }
  }

  /**
   * Throws {@code STORAGE_CORRUPTED} if there is no store, for which RocksDB would create a
   * directory, or if its MANIFEST or write-ahead log is damaged.
   */
  void requireStore() {
    if (!Files.exists(path.resolve("CURRENT"))) {
      throw StoreErrors.corrupted("directory " + path + " has no file CURRENT.", null);
    }
    try {
      new ManifestVerifier(path).requireIntact();
      requireIntactWals();
    } catch (IOException e) {
      throw StoreErrors.io("check the files in " + path, e.toString(), e);
    }
  }

  private boolean checkUnfinished() throws IOException {
    for (String name : list(path)) {
      if (!UNFINISHED.matcher(name).matches()) {
        if (Files.exists(staging())) { // only a Varve store has it, so CURRENT was lost
          new ManifestVerifier(path).requireIntact();
        }
        throw StoreErrors.notAVarveStore(
            path.toString(), "it has no file CURRENT, but other files, such as " + name + ".");
      }
    }
    return true;
  }

  private boolean checkFamilies() throws IOException {
    var found = new TreeSet<>(families());
    if (found.isEmpty()) {
      return false; // RocksDB hides the reason here; opening will report it
    }
    found.remove(UNUSED_FAMILY);
    var expected =
        new TreeSet<>(Stream.of(ColumnFamily.values()).map(ColumnFamily::diskName).toList());
    if (found.equals(expected)) {
      return false;
    }
    // A crash may have interrupted the creation of a store: then nothing was written yet.
    if (expected.containsAll(found) && holdsNothing()) {
      return true;
    }
    // Only a Varve store has a staging directory, so the end of its manifest was lost.
    if (expected.containsAll(found) && Files.exists(staging())) {
      String manifest = Files.readString(path.resolve("CURRENT")).strip();
      throw StoreErrors.corrupted(
          "File " + manifest + ": it has only the column families " + found + ".", null);
    }
    throw StoreErrors.notAVarveStore(
        path.toString(), "its column families are " + found + " and not " + expected + ".");
  }

  boolean hasUnusedFamily() {
    return Files.exists(path.resolve("CURRENT")) && families().contains(UNUSED_FAMILY);
  }

  private List<String> families() {
    try (var options = new Options()) {
      return RocksDB.listColumnFamilies(options, path.toString()).stream()
          .map(name -> new String(name, StandardCharsets.UTF_8))
          .toList();
    } catch (RocksDBException e) {
      throw RocksDbErrors.opening(path, e);
    }
  }

  private boolean holdsNothing() throws IOException {
    for (String name : list(path)) {
      if (name.endsWith(".sst") || (name.endsWith(".log") && Files.size(path.resolve(name)) > 0)) {
        return false;
      }
    }
    return true;
  }

  /** Empties the staging directory. The caller must hold the lock of the store. */
  void clearStaging() {
    try {
      Files.createDirectories(staging());
      for (String name : list(staging())) {
        Files.delete(staging().resolve(name));
      }
    } catch (IOException e) {
      throw StoreErrors.notWritable(staging().toString(), e);
    }
  }

  /** Bytes of disk space that this process can still use. */
  long freeBytes() {
    try {
      return Files.getFileStore(path).getUsableSpace();
    } catch (IOException e) {
      throw StoreErrors.io("query the free disk space", e.toString(), e);
    }
  }

  /**
   * Whether the file system is known to count the links of a file at once. Elsewhere, cutting off a
   * replaced file could destroy the link that a checkpoint has.
   */
  boolean countsLinks() {
    try {
      return Set.of("ext4", "xfs", "btrfs").contains(Files.getFileStore(path).type());
    } catch (IOException e) {
      throw StoreErrors.io("query the file system", e.toString(), e);
    }
  }

  /** Returns the names of the files in a directory, sorted. */
  static List<String> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }
}
