package io.varve;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/** A random value, and the search for it in the files of a server. */
@NullMarked
public record Secret(String text) {
  /** Creates a value that no compression shortens, so that it is in every file as it is. */
  public static Secret random() {
    return new Secret(UUID.randomUUID().toString());
  }

  /**
   * Returns the files below {@code directory} that have the value. An SST file is also read with
   * RocksDB's decoder; the logs and the WAL are not compressed. A file may vanish meanwhile.
   */
  public List<Path> filesIn(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (isIn(file)) {
              found.add(directory.relativize(file));
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
            return e instanceof NoSuchFileException
                ? FileVisitResult.CONTINUE
                : super.visitFileFailed(file, e);
          }
        });
    return found;
  }

  private boolean isIn(Path file) throws IOException {
    try {
      // To open a lock file would release the lock of a store in this process.
      return Files.size(file) > 0
          && (isIn(Files.readAllBytes(file))
              || (file.toString().endsWith(".sst") && isInSst(file)));
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  private boolean isIn(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1).contains(text);
  }

  private boolean isInSst(Path file) {
    RocksDB.loadLibrary();
    try (var options = new Options();
        var reader = new SstFileReader(options);
        var reading = new ReadOptions()) {
      reader.open(file.toString());
      try (SstFileReaderIterator rows = reader.newIterator(reading)) {
        rows.seekToFirst();
        while (rows.isValid() && !isIn(rows.value())) {
          rows.next();
        }
        return rows.isValid();
      }
    } catch (RocksDBException _) {
      return false; // it is being written, or was deleted
    }
  }
}
