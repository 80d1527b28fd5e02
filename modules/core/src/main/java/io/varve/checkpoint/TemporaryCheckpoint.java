package io.varve.checkpoint;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * A verified checkpoint that is not listed, and exists only to be copied elsewhere. Closing the
 * checkpoint deletes it. After a crash, the next start deletes the checkpoint. Not thread-safe.
 */
public record TemporaryCheckpoint(Path directory, CheckpointManifest manifest)
    implements AutoCloseable {
  /** Returns its files by relative path: the database, then the manifest, then the checksums. */
  public SequencedMap<String, Path> files() {
    SequencedMap<String, Path> files = new LinkedHashMap<>(ChecksumFile.files(directory));
    files.putLast(ManifestFile.NAME, directory.resolve(ManifestFile.NAME));
    files.putLast(ChecksumFile.NAME, directory.resolve(ChecksumFile.NAME));
    return files;
  }

  @Override
  public void close() {
    FileOperations.REAL.deleteTreeQuietly(directory);
  }
}
