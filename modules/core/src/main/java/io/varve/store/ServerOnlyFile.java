package io.varve.store;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import io.varve.checkpoint.StoreCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that names the features for which a store needs its server. Only the server's settings
 * say which keys the etcd API or a chain owns, and which commits a backup still needs, so the
 * library refuses a directory that has this file. Only the owner of the store's lock may call these
 * methods.
 */
public final class ServerOnlyFile {
  private static final Logger log = LoggerFactory.getLogger(ServerOnlyFile.class);
  private static final String NAME = "SERVER_ONLY";

  private ServerOnlyFile() {}

  /**
   * Records the features of a server that has started, such as {@code etcd API}. Without features,
   * this method removes the file. A failure is only logged, so that a full disk can be served.
   */
  public static void write(Path directory, List<String> features) {
    if (StoreCopy.at(directory) != null) {
      return;
    }
    Path file = directory.resolve(NAME);
    String content = String.join(", ", features);
    try {
      if (features.isEmpty()) {
        Files.deleteIfExists(file);
      } else if (!read(file).equals(Optional.of(content))) {
        Files.writeString(file, content + '\n', CREATE, TRUNCATE_EXISTING, SYNC);
      }
    } catch (IOException e) {
      log.warn("Cannot update {}; do not open this store with the library.", file, e);
    }
  }

  private static Optional<String> read(Path file) throws IOException {
    try {
      return Optional.of(Files.readString(file).strip());
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }
}
