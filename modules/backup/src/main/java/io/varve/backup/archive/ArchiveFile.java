package io.varve.backup.archive;

import io.varve.backup.encryption.BackupEncryption;
import io.varve.checkpoint.CheckpointCopy;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointReader;
import io.varve.checkpoint.RestoreSource;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** An archive in a file, which is read only when it is restored. Thread-safe. */
public record ArchiveFile(Path file, CheckpointReader reader, BackupEncryption encryption)
    implements RestoreSource {
  /** The scheme of a URL. A single letter is taken as a Windows drive, and not as a scheme. */
  private static final Pattern SCHEME = Pattern.compile("[A-Za-z][A-Za-z0-9+]+:(?=/)|s3:|file:");

  /** Whether the name of a backup is a path: neither the id of a checkpoint nor a URL. */
  public static boolean isPath(String name) {
    return !CheckpointCopy.isId(name) && !SCHEME.matcher(name).lookingAt();
  }

  /**
   * Compares every byte of an archive with its checksums, and writes nothing. Throws {@code
   * BACKUP_DAMAGED}.
   */
  public static CheckpointManifest verify(InputStream archive, BackupEncryption encryption)
      throws IOException {
    return ArchiveReader.of(archive, encryption)
        .read((_, _) -> OutputStream.nullOutputStream())
        .manifest();
  }

  /** Returns the path as it was given, so that it does not depend on the working directory. */
  @Override
  public String name() {
    return file.toString();
  }

  @Override
  public Copy copyTo(Path database) {
    if (Files.notExists(file) || Files.isDirectory(file)) {
      throw StoreErrors.of(
          ErrorCode.BACKUP_NOT_FOUND,
          "There is no file %s, and %s is neither the id of a checkpoint nor an s3: or file: URL."
              .formatted(file.toAbsolutePath().normalize(), file));
    }
    try (InputStream archive = Files.newInputStream(file)) {
      return new ArchiveStream(archive, Files.size(file), 0, reader, encryption).copyTo(database);
    } catch (IOException | UncheckedIOException e) {
      throw StoreErrors.of(
          ErrorCode.BACKUP_UNAVAILABLE,
          "Cannot read the backup %s (%s). Check its disk, and that the user of Varve may read it."
              .formatted(file, e instanceof UncheckedIOException ? e.getCause() : e));
    }
  }
}
