package io.varve.backup;

import io.varve.model.api.StoreException;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Stores objects as files below a directory, which is created by the first write. Thread-safe. */
record DirectoryObjectStore(Path root) implements ObjectStore {
  /** The directory in which files are written before they get their names. */
  static final String UNFINISHED = ".tmp";

  /** An unfinished file that is this much older than a new file was left by a crash. */
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  @Override
  public List<String> directories() {
    return entries(root).stream()
        .filter(Files::isDirectory)
        .map(DirectoryObjectStore::name)
        .sorted()
        .toList();
  }

  @Override
  public SortedMap<String, Metadata> list(String directory, String after) {
    SortedMap<String, Metadata> found = new TreeMap<>();
    for (Path file : entries(root.resolve(directory))) {
      try {
        if (name(file).compareTo(after) > 0) {
          var attributes = Files.readAttributes(file, BasicFileAttributes.class);
          found.put(
              name(file),
              new Metadata(attributes.size(), attributes.lastModifiedTime().toInstant()));
        }
      } catch (NoSuchFileException _) {
        // It was deleted meanwhile.
      } catch (IOException e) {
        throw unavailable(e);
      }
    }
    return found;
  }

  private List<Path> entries(Path directory) {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (IOException | UncheckedIOException e) {
      throw unavailable(e);
    }
  }

  private static String name(Path path) {
    return String.valueOf(path.getFileName());
  }

  @Override
  public void store(String path, Content content, boolean replaces) {
    Path target = root.resolve(path);
    Path directory = Objects.requireNonNull(target.getParent());
    try {
      DurableFiles.createDirectories(directory);
      Path unfinished =
          Files.createTempFile(Files.createDirectories(root.resolve(UNFINISHED)), "", "");
      try {
        deleteAbandoned(Files.getLastModifiedTime(unfinished).toInstant().minus(ABANDONED_AFTER));
        try (InputStream source = content.source().open();
            OutputStream file = Files.newOutputStream(unfinished)) {
          source.transferTo(file);
        }
        DurableFiles.sync(unfinished);
        if (replaces || !Files.exists(target)) {
          Files.move(unfinished, target, StandardCopyOption.ATOMIC_MOVE);
        }
      } finally {
        Files.deleteIfExists(unfinished);
      }
      DurableFiles.sync(directory);
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  /** Creates an empty directory and its parents, durably. */
  void createDirectory(String name) {
    try {
      DurableFiles.createDirectories(root.resolve(name));
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  private void deleteAbandoned(Instant before) {
    for (var file : list(UNFINISHED, "").entrySet()) {
      if (file.getValue().modified().isBefore(before)) {
        delete(UNFINISHED + "/" + file.getKey());
      }
    }
  }

  @Override
  public <T> T read(String path, Reader<T> reader) {
    try (InputStream content = Files.newInputStream(root.resolve(path))) {
      return reader.read(content);
    } catch (NoSuchFileException _) {
      throw BackupErrors.damaged(path, "is missing");
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  @Override
  public void delete(String path) {
    try {
      Files.deleteIfExists(root.resolve(path));
    } catch (IOException e) {
      throw unavailable(e);
    }
  }

  private StoreException unavailable(Exception cause) {
    return BackupErrors.unavailable(
        "file:" + root,
        "Check that the directory is mounted, is accessible and has free space: " + cause);
  }

  @Override
  public void close() {
    // Nothing stays open between calls.
  }
}
