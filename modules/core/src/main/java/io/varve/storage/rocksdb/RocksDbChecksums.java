package io.varve.storage.rocksdb;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.storage.StorageFile;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.Status;

/**
 * Verifies the files of a database, open or not, and changes none. Throws {@code STORAGE_CORRUPTED}
 * with the name of the file, or {@code STORAGE_IO} if it cannot be read. Thread-safe.
 */
final class RocksDbChecksums {
  private static final Pattern CURRENT = Pattern.compile("MANIFEST-\\d+\n");

  private static final long FILTER_CACHE_BYTES = 64 << 10;

  private RocksDbChecksums() {}

  /** Verifies every block of an SST file, which must have {@code bytes}. */
  static void verifySst(Path file, long bytes) {
    try {
      long found = Files.size(file);
      if (found != bytes) {
        throw damaged(file, "it has " + found + " bytes instead of " + bytes + ".");
      }
      verifyBlocks(file);
    } catch (IOException e) {
      throw failed(file, e);
    } catch (RocksDBException e) {
      throw RocksDbErrors.reading(file, e);
    }
  }

  /**
   * Reads directly from the disk where the file system allows that. Reading through the page cache
   * would hide damage, and would evict the pages that readers need.
   */
  private static void verifyBlocks(Path file) throws RocksDBException {
    try {
      verifyBlocks(file, true);
    } catch (RocksDBException e) {
      if (RocksDbErrors.code(e) == Status.Code.Corruption
          || String.valueOf(e.getMessage()).contains("Input/output error")) {
        throw e;
      }
      verifyBlocks(file, false);
    }
  }

  private static void verifyBlocks(Path file, boolean isDirect) throws RocksDBException {
    // verifyChecksum skips the partitions of a filter, but a reader that uses the filter loads
    // them.
    try (var filter = new BloomFilter();
        var cache = new LRUCache(FILTER_CACHE_BYTES);
        Options options = new Options()) {
      options
          .setUseDirectReads(isDirect)
          .setTableFormatConfig(
              new BlockBasedTableConfig().setBlockCache(cache).setFilterPolicy(filter));
      try (SstFileReader reader = new SstFileReader(options)) {
        reader.open(file.toString());
        reader.verifyChecksum();
      }
    }
  }

  /** Implements {@link RocksDbStorageService#locateDamage}. */
  static StorageFile.Rows locateDamage(Path file, StorageFile.Rows all, Consumer<byte[]> intact) {
    try (Options options = new Options();
        ReadOptions reading = new ReadOptions();
        SstFileReader reader = new SstFileReader(options)) {
      reader.open(file.toString());
      byte[] first = lastBeforeDamage(reader, reading, true, intact);
      byte[] last = lastBeforeDamage(reader, reading, false, intact);
      return new StorageFile.Rows(
          all.family(), first == null ? all.first() : first, last == null ? all.last() : last);
    } catch (RocksDBException _) {
      return all;
    }
  }

  /**
   * Returns the last readable row before the damage. Returns null if the first row cannot be read,
   * or if all rows can be read.
   */
  private static byte @Nullable [] lastBeforeDamage(
      SstFileReader reader, ReadOptions options, boolean forward, Consumer<byte[]> intact) {
    byte[] last = null;
    try (SstFileReaderIterator rows = reader.newIterator(options)) {
      Runnable begin = forward ? rows::seekToFirst : rows::seekToLast;
      Runnable advance = forward ? rows::next : rows::prev;
      for (begin.run(); rows.isValid(); advance.run()) {
        last = rows.key();
        intact.accept(last);
      }
      rows.status();
      return null;
    } catch (RocksDBException _) {
      return last;
    }
  }

  /**
   * Opens each SST file in a directory, which reads only its footer, properties and index. This
   * check finds the damaged file in cases where RocksDB blames the MANIFEST and does not name the
   * file. If the MANIFEST is damaged, no file is opened, because one that a crash has left
   * unfinished would take the blame.
   */
  static void requireSstsOpen(Path directory) {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.sst");
        Options options = new Options()) {
      if (!new ManifestVerifier(directory).isWhole()) {
        return;
      }
      for (Path file : files) {
        try (SstFileReader reader = new SstFileReader(options)) {
          reader.open(file.toString());
        } catch (RocksDBException e) {
          throw RocksDbErrors.reading(file, e);
        }
      }
    } catch (IOException e) {
      throw failed(directory, e);
    }
  }

  /** Verifies the first {@code bytes} of a manifest, and the file {@code CURRENT} beside it. */
  static void verifyManifest(Path file, long bytes) {
    Path current = file.resolveSibling("CURRENT");
    try {
      String named = Files.readString(current, StandardCharsets.ISO_8859_1);
      if (!CURRENT.matcher(named).matches() || !Files.exists(file.resolveSibling(named.strip()))) {
        throw StoreErrors.corruptedWithAlternative(
            "File CURRENT: it does not name the manifest.",
            "stop the service and run varve check, which names a repair without loss");
      }
    } catch (IOException e) {
      throw failed(current, e);
    }
    try {
      long end = WalVerifier.read(file, bytes).validBytes();
      if (end < bytes) {
        throw damaged(file, "the record at byte " + end + " is invalid.");
      }
    } catch (IOException e) {
      throw failed(file, e);
    }
  }

  private static StoreException failed(Path file, IOException e) {
    return switch (e) {
      case NoSuchFileException _ -> damaged(file, "it is missing.");
      case ClosedByInterruptException _ -> StoreErrors.shuttingDown();
      default -> StoreErrors.io("read file " + file.getFileName(), e.toString(), e);
    };
  }

  private static StoreException damaged(Path file, String problem) {
    return StoreErrors.corrupted("File " + file.getFileName() + ": " + problem, null);
  }
}
