package io.varve.backup.archive;

import io.varve.backup.encryption.BackupEncryption;
import io.varve.checkpoint.TemporaryCheckpoint;
import io.varve.model.StoreErrors;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.apache.commons.io.function.IOFunction;
import org.apache.commons.io.output.CloseShieldOutputStream;

/** Writes a checkpoint as a tar file, with a buffer of a fixed size. For one thread. */
public final class ArchiveWriter {
  private static final int BUFFER_BYTES = 64 << 10;

  /** Follows the store id in the name to which an encrypted archive is bound. */
  static final String DIRECTORY = "/archives/";

  private final BackupEncryption encryption;
  private final String name;
  private final Map<TarHeader, Path> entries = new LinkedHashMap<>();
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  /** Prepares the archive of a checkpoint, which must stay open. Throws {@code STORAGE_IO}. */
  public ArchiveWriter(TemporaryCheckpoint checkpoint, BackupEncryption encryption) {
    var _ = encryption.primaryKey(); // fails while the caller can still report the failure
    this.encryption = encryption;
    this.name = checkpoint.manifest().storeId() + DIRECTORY + checkpoint.manifest().id();
    long createdAt = checkpoint.manifest().createdAt().getEpochSecond();
    checkpoint
        .files()
        .forEach(
            (path, file) ->
                entries.put(new TarHeader(path, read(file, Files::size), createdAt), file));
  }

  /** Returns the exact size of the archive. */
  public long bytes() {
    return encryption.storedBytes(
        name,
        entries.keySet().stream()
                .mapToLong(header -> TarHeader.BLOCK_BYTES + header.bytes() + header.paddingBytes())
                .sum()
            + TarHeader.TRAILER_BYTES);
  }

  /**
   * Writes the archive. Throws {@code STORAGE_IO} if the checkpoint cannot be read.
   *
   * @param written is told the size of each part of a file that was written; may throw to stop
   * @throws IOException if {@code out} fails
   */
  public void writeTo(OutputStream out, LongConsumer written) throws IOException {
    OutputStream content = encryption.encrypt(name, CloseShieldOutputStream.wrap(out));
    writeTar(content, written);
    content.close(); // not after a failure, because this marks the content as complete
  }

  private void writeTar(OutputStream out, LongConsumer written) throws IOException {
    for (Map.Entry<TarHeader, Path> entry : entries.entrySet()) {
      TarHeader header = entry.getKey();
      out.write(header.format());
      try (FileChannel file = read(entry.getValue(), FileChannel::open)) {
        for (long position = 0; position < header.bytes(); position += buffer.position()) {
          var _ = read(entry.getValue(), _ -> fill(file));
          out.write(buffer.array(), 0, buffer.position());
          written.accept(buffer.position());
        }
      }
      out.write(new byte[header.paddingBytes()]);
    }
    out.write(new byte[TarHeader.TRAILER_BYTES]);
  }

  private int fill(FileChannel channel) throws IOException {
    int bytes = channel.read(buffer.clear());
    if (bytes < 0) {
      throw new EOFException("The file has become shorter.");
    }
    return bytes;
  }

  /** Accesses a file. Throws {@code STORAGE_IO}, unlike a failure of the target stream. */
  private static <T> T read(Path file, IOFunction<Path, T> access) {
    try {
      return access.apply(file);
    } catch (IOException e) {
      throw StoreErrors.io("read " + file, e.toString(), e);
    }
  }
}
