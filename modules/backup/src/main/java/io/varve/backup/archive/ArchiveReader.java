package io.varve.backup.archive;

import io.varve.backup.encryption.BackupEncryption;
import io.varve.checkpoint.CheckpointCopy;
import io.varve.model.Sha256;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads an archive from its first byte to its last, and accepts only the format that {@link
 * ArchiveWriter} writes. Reads one archive, in one thread.
 */
final class ArchiveReader {
  /**
   * The maximum number of files, which bounds the memory for the checksums. With SST files of 64
   * MiB, the limit allows a store of 6 TiB.
   */
  static final int MAX_FILES = 100_000;

  private static final int MAX_MANIFEST_BYTES = 64 << 10;
  private static final int MAX_CHECKSUM_LINE_BYTES = 128;
  private static final int BUFFER_BYTES = 64 << 10;

  /**
   * Matches the names of the files in a checkpoint of the engine. No matching name can refer to a
   * file outside the directory.
   */
  private static final Pattern DATABASE_FILE =
      Pattern.compile(
          CheckpointCopy.DATABASE_PREFIX
              + "(?:CURRENT|(?:MANIFEST|OPTIONS)-[0-9]{1,20}|[0-9]{1,20}\\.(?:sst|blob|log))");

  /** Takes the files of the database. */
  interface Target {
    /** Returns the stream for a file of this name and size, which the reader closes. */
    OutputStream create(String name, long bytes) throws IOException;
  }

  private final InputStream archive;
  private final byte[] buffer = new byte[BUFFER_BYTES];
  private long position;

  ArchiveReader(InputStream archive) {
    this.archive = archive;
  }

  /** Returns a reader of an archive that may be encrypted. */
  static ArchiveReader of(InputStream stored, BackupEncryption encryption) throws IOException {
    return new ArchiveReader(
        encryption.decrypt(stored, "The archive", name -> name.contains(ArchiveWriter.DIRECTORY)));
  }

  /**
   * Passes the database to {@code target}, and compares it with the checksums at the end. Throws
   * {@code BACKUP_DAMAGED}.
   */
  CheckpointCopy read(Target target) throws IOException {
    SortedMap<String, String> sums = new TreeMap<>();
    TarHeader header = nextHeader();
    while (DATABASE_FILE.matcher(header.path()).matches()) {
      if (sums.containsKey(header.path())) {
        throw CheckpointCopy.damaged("It has the file " + header.path() + " twice.");
      }
      if (sums.size() == MAX_FILES) {
        throw CheckpointCopy.damaged("It has more than " + MAX_FILES + " files.");
      }
      String name = header.path().substring(CheckpointCopy.DATABASE_PREFIX.length());
      try (OutputStream file = target.create(name, header.bytes())) {
        sums.put(header.path(), copy(header, file));
      }
      header = nextHeader();
    }
    byte[] manifest = content(header, CheckpointCopy.MANIFEST, MAX_MANIFEST_BYTES);
    int maxChecksumBytes = (sums.size() + 1) * MAX_CHECKSUM_LINE_BYTES;
    byte[] checksums = content(nextHeader(), CheckpointCopy.CHECKSUMS, maxChecksumBytes);
    skipZeros(TarHeader.TRAILER_BYTES);
    if (archive.read() >= 0) {
      throw CheckpointCopy.damaged("It continues after its end at byte " + position + ".");
    }
    return CheckpointCopy.of(sums, manifest, checksums);
  }

  private TarHeader nextHeader() throws IOException {
    long start = position;
    fill(TarHeader.BLOCK_BYTES);
    TarHeader header = TarHeader.parse(Arrays.copyOf(buffer, TarHeader.BLOCK_BYTES));
    if (header == null) {
      throw unexpectedEntry(start);
    }
    return header;
  }

  /**
   * Returns the error for an unexpected entry. The message does not include the path, because a
   * foreign path may contain anything.
   */
  private static StoreException unexpectedEntry(long start) {
    return start == 0
        ? StoreErrors.of(
            ErrorCode.BACKUP_DAMAGED,
            "This is not a backup of Varve, or its first bytes were changed. Use a file from"
                + " 'varve backup' or GET /v1/admin/backup, neither compressed nor packed again.")
        : CheckpointCopy.damaged("The entry at byte " + start + " is not one that Varve writes.");
  }

  private byte[] content(TarHeader header, String path, int maxBytes) throws IOException {
    if (!header.path().equals(path) || header.bytes() > maxBytes) {
      throw unexpectedEntry(position - TarHeader.BLOCK_BYTES);
    }
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    var _ = copy(header, content);
    return content.toByteArray();
  }

  /** Copies the content of an entry, and returns its SHA-256. */
  private String copy(TarHeader header, OutputStream out) throws IOException {
    MessageDigest hash = Sha256.newDigest();
    for (long left = header.bytes(); left > 0; ) {
      int length = (int) Math.min(left, buffer.length);
      fill(length);
      hash.update(buffer, 0, length);
      out.write(buffer, 0, length);
      left -= length;
    }
    skipZeros(header.paddingBytes());
    return Sha256.of(hash);
  }

  private void skipZeros(int length) throws IOException {
    fill(length);
    for (int i = 0; i < length; i++) {
      if (buffer[i] != 0) {
        throw CheckpointCopy.damaged("Byte " + (position - length + i) + " was changed.");
      }
    }
  }

  private void fill(int length) throws IOException {
    int read = archive.readNBytes(buffer, 0, length);
    position += read;
    if (read < length) {
      throw CheckpointCopy.damaged("It is cut off after " + position + " bytes.");
    }
  }
}
