package io.varve.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.StoreErrors;
import io.varve.model.UserTempDirectory;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads the native library of RocksDB from the directory {@code native} beside RocksDB's jar, or
 * else from a file that all processes of a user share. Thread-safe.
 */
public final class RocksDbLibrary {
  /*
   * RocksDB itself unpacks its library under a new name and deletes it on exit, so a killed process
   * leaves 17 MB behind. Here all processes of a user share one file, which stays:
   *
   *   <own directory>/lock     held while the file is looked at and loaded
   *                  /new      being unpacked, with the lock held
   *                  /lib...   whole, since it is `new` renamed
   *
   * The file is compared with the one in the jar, byte by byte, before it is loaded. A file of
   * another version is replaced like a damaged one; processes that have loaded the old file keep
   * it.
   *
   * Inflating the library for that comparison takes 4% of a start. The archive therefore has the
   * libraries for Linux in lib/native, see packaging/build.xml.
   */
  private static final String IN_JAR = Environment.getJniLibraryFileName("rocksdb");

  /** The file name that {@link RocksDB#loadLibrary(List)} looks for. */
  static final String NAME = Environment.getJniLibraryFileName("rocksdbjni");

  private static final int BUFFER_BYTES = 64 * 1024;

  @GuardedBy("RocksDbLibrary.class")
  private static boolean loaded;

  private RocksDbLibrary() {}

  /**
   * Loads the library unless it is loaded. Throws {@code STORAGE_IO} if it is not beside the jar,
   * in the jar or on {@code java.library.path}, or if it cannot be unpacked or loaded.
   */
  public static synchronized void load() {
    if (loaded) {
      return;
    }
    Path installed = installedDirectory();
    if (installed != null && Files.isRegularFile(installed.resolve(NAME))) {
      loadInPlace(installed);
    } else {
      loadFromJarOrLibraryPath();
    }
    loaded = true;
  }

  /** Returns {@code native} beside RocksDB's jar, or null if that jar is not a plain file. */
  private static @Nullable Path installedDirectory() {
    URL resource = RocksDB.class.getResource("RocksDB.class");
    try {
      if (resource != null && resource.openConnection() instanceof JarURLConnection connection) {
        URL jar = connection.getJarFileURL();
        if (jar.getProtocol().equals("file")) {
          return Path.of(jar.toURI()).resolveSibling("native");
        }
      }
      return null;
    } catch (IOException | URISyntaxException | IllegalArgumentException _) {
      return null; // the URL names no local file
    }
  }

  private static void loadInPlace(Path directory) {
    try {
      RocksDB.loadLibrary(List.of(directory.toString()));
    } catch (UnsatisfiedLinkError e) {
      throw StoreErrors.installedLibraryNotLoaded(directory.toString(), e);
    }
  }

  /**
   * Loads the library from the jar. If the variable {@code ROCKSDB_SHAREDLIB_DIR} is set, or the
   * jar does not contain the library, the search for the library is left to RocksDB.
   */
  private static void loadFromJarOrLibraryPath() {
    boolean carried = RocksDB.class.getClassLoader().getResource(IN_JAR) != null;
    if (!carried && !isOnLibraryPath()) {
      throw StoreErrors.libraryNotIncluded(IN_JAR);
    }
    if (carried
        && UserTempDirectory.isSupported()
        && System.getenv("ROCKSDB_SHAREDLIB_DIR") == null) {
      load(UserTempDirectory.path());
    } else {
      RocksDB.loadLibrary();
    }
  }

  /** Whether {@code java.library.path} has the library, under a name that RocksDB tries. */
  private static boolean isOnLibraryPath() {
    List<String> names =
        List.of(
            System.mapLibraryName(Environment.getSharedLibraryName("rocksdb")),
            System.mapLibraryName(Environment.getJniLibraryName("rocksdb")));
    return Arrays.stream(System.getProperty("java.library.path", "").split(File.pathSeparator, -1))
        .anyMatch(directory -> names.stream().anyMatch(name -> new File(directory, name).isFile()));
  }

  /** Unpacks the library into a directory unless it is there, and loads it. */
  static void load(Path directory) {
    try {
      UserTempDirectory.make(directory);
      try (FileChannel channel =
              FileChannel.open(
                  directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock _ = channel.lock()) {
        unpack(directory);
        RocksDB.loadLibrary(List.of(directory.toString()));
      }
    } catch (IOException | UnsatisfiedLinkError e) {
      throw StoreErrors.libraryNotLoaded(directory.toString(), e);
    }
  }

  private static void unpack(Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    Path unpacked = directory.resolve("new");
    Files.deleteIfExists(unpacked); // left by a killed process
    if (isIntact(file)) {
      return;
    }
    try (InputStream source = open()) {
      Files.copy(source, unpacked);
      Files.move(unpacked, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unpacked);
    }
  }

  private static boolean isIntact(Path file) throws IOException {
    if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
      return false;
    }
    try (InputStream expected = open();
        InputStream found = Files.newInputStream(file)) {
      byte[] block;
      do {
        block = expected.readNBytes(BUFFER_BYTES);
        if (!Arrays.equals(block, found.readNBytes(BUFFER_BYTES))) {
          return false;
        }
      } while (block.length == BUFFER_BYTES);
      return true;
    }
  }

  private static InputStream open() {
    return Objects.requireNonNull(RocksDB.class.getClassLoader().getResourceAsStream(IN_JAR));
  }
}
