package io.varve.migration;

import io.varve.model.StoreErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * The file in which Varve 0.5.0 has named the features of its server. No step converts the file,
 * because the library must refuse such a store before it opens it, and a server records its own
 * features anyway.
 *
 * @param directory the data directory
 */
public record ServerOnlyFile(Path directory) {
  /** Returns the features, or none if there is no file. */
  public List<String> features() {
    try {
      return List.of(Files.readString(file()).strip());
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (IOException e) {
      throw StoreErrors.io("read " + file(), e.toString(), e);
    }
  }

  public void delete() throws IOException {
    Files.deleteIfExists(file());
  }

  private Path file() {
    return directory.resolve("SERVER_ONLY");
  }
}
