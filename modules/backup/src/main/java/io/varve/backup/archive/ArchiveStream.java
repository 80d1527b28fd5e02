package io.varve.backup.archive;

import io.varve.backup.encryption.BackupEncryption;
import io.varve.checkpoint.CheckpointCopy;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointReader;
import io.varve.checkpoint.RestoreSource;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.apache.commons.io.function.Uncheck;
import org.apache.commons.io.output.ProxyOutputStream;

/**
 * An archive that is restored while it arrives. It can be read once, by one thread, and is not
 * closed.
 *
 * @param bytes the size of the archive, or -1 if it is unknown
 * @param keepFreeBytes the disk space that the copy must leave free
 */
public record ArchiveStream(
    InputStream archive,
    long bytes,
    long keepFreeBytes,
    CheckpointReader reader,
    BackupEncryption encryption)
    implements RestoreSource {
  /** More than any disk holds, and small enough for sums not to overflow. */
  private static final long MAX_BYTES = 1L << 60;

  @Override
  public String name() {
    return "upload";
  }

  /**
   * {@inheritDoc}
   *
   * @throws UncheckedIOException if the stream fails
   */
  @Override
  public Copy copyTo(Path database) {
    requireSpace(database, Math.max(0, bytes));
    ArchiveReader.Target files =
        (name, fileBytes) -> {
          requireSpace(database, fileBytes); // the store may be writing too
          return new DatabaseFile(database.resolve(name));
        };
    CheckpointCopy copy = Uncheck.get(() -> ArchiveReader.of(archive, encryption).read(files));
    copy.verifyContent(database, reader);
    CheckpointManifest manifest = copy.manifest();
    return new Copy(
        manifest.id(), new Revision(manifest.revision()), manifest.ceiling(), manifest.createdAt());
  }

  private void requireSpace(Path database, long neededBytes) {
    RestoreSource.requireSpace(database, Math.min(neededBytes, MAX_BYTES) + keepFreeBytes);
  }

  /**
   * A new file. A failure to write the file is thrown as {@code STORAGE_IO}, which distinguishes
   * that failure from a failure of the stream.
   */
  private static final class DatabaseFile extends ProxyOutputStream {
    private final Path path;

    DatabaseFile(Path path) {
      super(create(path));
      this.path = path;
    }

    private static OutputStream create(Path path) {
      try {
        return Files.newOutputStream(path, StandardOpenOption.CREATE_NEW);
      } catch (IOException e) {
        throw failed(path, e);
      }
    }

    @Override
    protected void handleIOException(IOException e) {
      throw failed(path, e);
    }

    private static StoreException failed(Path path, IOException e) {
      return StoreErrors.io("write " + path, e.toString(), e);
    }
  }
}
