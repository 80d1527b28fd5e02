package io.varve.checkpoint;

import io.varve.migration.Formats;
import io.varve.model.Sha256;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Verifies a checkpoint that arrives file by file from outside. Thread-safe. */
public record CheckpointCopy(CheckpointManifest manifest) {
  /** The prefix of the paths of the database files. */
  public static final String DATABASE_PREFIX = CheckpointVerifier.DATABASE + "/";

  /** The path of the manifest. */
  public static final String MANIFEST = ManifestFile.NAME;

  /** The path of the checksums. */
  public static final String CHECKSUMS = ChecksumFile.NAME;

  /** Whether {@code text} has the form of the id of a checkpoint. */
  public static boolean isId(String text) {
    return CheckpointId.parse(text) != null;
  }

  /**
   * Compares the files that have arrived with their checksums. Throws {@code BACKUP_DAMAGED}.
   *
   * @param database the SHA-256 of each database file, by path
   * @param manifestFile the content of {@link #MANIFEST}
   * @param checksumFile the content of {@link #CHECKSUMS}
   */
  public static CheckpointCopy of(
      SortedMap<String, String> database, byte[] manifestFile, byte[] checksumFile) {
    SortedMap<String, String> expected = ChecksumFile.parse(checksumFile);
    if (expected == null) {
      throw damaged("File " + CHECKSUMS + " was changed.");
    }
    SortedMap<String, String> found = new TreeMap<>(database);
    found.put(MANIFEST, Sha256.of(manifestFile));
    found.forEach(
        (path, sum) -> {
          if (!sum.equals(expected.get(path))) {
            throw damaged("File " + path + " does not match its checksum.");
          }
        });
    if (expected.size() != found.size()) {
      throw damaged("It has " + found.size() + " of its " + expected.size() + " files.");
    }
    CheckpointManifest manifest = ManifestFile.parse(manifestFile);
    if (manifest == null || !isId(manifest.id())) {
      throw damaged("File " + MANIFEST + " is not a valid manifest.");
    }
    return new CheckpointCopy(manifest);
  }

  /** Returns the error for a damaged backup. The problem is given as a complete sentence. */
  public static StoreException damaged(String problem) {
    return StoreErrors.of(
        ErrorCode.BACKUP_DAMAGED,
        "The backup is damaged. "
            + problem
            + " Copy it again from its origin, or use another one.");
  }

  /**
   * Reads every block and key of the database, and compares them with the manifest. Throws {@code
   * BACKUP_DAMAGED} and {@code UNKNOWN_FORMAT}.
   */
  public void verifyContent(Path database, CheckpointReader reader) {
    Formats.requireOfCheckpoint(manifest.id(), manifest.descriptor().formatVersion());
    List<String> problems = new ArrayList<>();
    var _ = new CheckpointVerifier(reader).compareContent(database, manifest, problems);
    if (!problems.isEmpty()) {
      throw damaged(problems.getFirst());
    }
  }
}
