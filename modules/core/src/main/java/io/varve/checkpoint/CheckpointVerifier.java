package io.varve.checkpoint;

import io.varve.migration.Formats;
import io.varve.model.PathRedactor;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.mvcc.read.StateDigest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Verifies every byte of a checkpoint without changing the checkpoint. */
final class CheckpointVerifier {
  /** The most problems to report; further ones are omitted. */
  private static final int MAX_PROBLEMS = 100;

  static final String DATABASE = "db";

  private final CheckpointReader content;

  CheckpointVerifier(CheckpointReader content) {
    this.content = content;
  }

  /**
   * Verifies a checkpoint. Corruption is reported in the result, not thrown. Throws {@code
   * UNKNOWN_FORMAT} if its files are intact and have another format.
   */
  CheckpointVerification verify(CheckpointId id, Path checkpoint) {
    long started = System.nanoTime();
    List<String> problems = new ArrayList<>();
    SortedMap<String, Path> files = ChecksumFile.files(checkpoint);
    compareSums(checkpoint, files, CheckpointVerifier::sumOf, problems);
    CheckpointManifest manifest = ManifestFile.read(checkpoint);
    if (manifest == null) {
      problems.add("File " + ManifestFile.NAME + " is missing or not a valid manifest.");
    } else if (!manifest.id().equals(id.text())) {
      problems.add("The manifest belongs to another checkpoint.");
    } else if (problems.isEmpty()) {
      Formats.requireOfCheckpoint(id.text(), manifest.descriptor().formatVersion());
    }
    StateDigest digest =
        manifest != null && problems.isEmpty()
            ? compareContent(checkpoint.resolve(DATABASE), manifest, problems)
            : null;
    long bytes = 0;
    for (Path file : files.values()) {
      bytes += FileOperations.isFile(file) ? FileOperations.size(file) : 0;
    }
    return new CheckpointVerification(
        id.text(),
        problems.isEmpty(),
        problems.stream().limit(MAX_PROBLEMS).toList(),
        files.size(),
        bytes,
        digest == null ? 0 : digest.keys(),
        manifest == null ? 0 : manifest.revision(),
        Duration.ofNanos(System.nanoTime() - started));
  }

  /**
   * Returns a predicate that tells whether all files of a checkpoint are unchanged since their
   * creation. The predicate reads each file only once, however many checkpoints have a hard link to
   * the file. The predicate is not thread-safe.
   */
  static Predicate<Path> unchanged() {
    Map<Object, String> sums = new HashMap<>();
    return checkpoint -> {
      List<String> problems = new ArrayList<>();
      compareSums(
          checkpoint,
          ChecksumFile.files(checkpoint),
          file -> sums.computeIfAbsent(FileOperations.identity(file), _ -> sumOf(file)),
          problems);
      return problems.isEmpty();
    };
  }

  private static void compareSums(
      Path checkpoint,
      SortedMap<String, Path> files,
      Function<Path, @Nullable String> sumOf,
      List<String> problems) {
    Map<String, String> missing = sums(checkpoint);
    if (missing.isEmpty()) {
      problems.add("File " + ChecksumFile.NAME + " is missing, or was changed.");
      return;
    }
    files.forEach(
        (name, file) -> {
          String expected = missing.remove(name);
          if (expected == null) {
            problems.add("File " + name + " is not listed in SHA256SUMS.");
          } else if (!expected.equals(sumOf.apply(file))) {
            problems.add("File " + name + " does not match SHA256SUMS, or cannot be read.");
          }
        });
    missing.keySet().forEach(name -> problems.add("File " + name + " is missing."));
    for (Path entry : FileOperations.list(checkpoint)) {
      if (FileOperations.isDirectory(entry) && !FileOperations.name(entry).equals(DATABASE)) {
        problems.add("Directory " + FileOperations.name(entry) + " does not belong to it.");
      }
    }
    for (Path entry : FileOperations.list(checkpoint.resolve(DATABASE))) {
      if (FileOperations.isDirectory(entry)) {
        problems.add(
            "Directory " + DATABASE + "/" + FileOperations.name(entry) + " does not belong to it.");
      }
    }
  }

  /** The checksums by path; empty if their file is missing or was changed. */
  static Map<String, String> sums(Path checkpoint) {
    Path file = checkpoint.resolve(ChecksumFile.NAME);
    if (!FileOperations.isFile(file)) {
      return Map.of();
    }
    SortedMap<String, String> sums = ChecksumFile.parse(FileOperations.read(file));
    return sums == null ? Map.of() : new TreeMap<>(sums);
  }

  /** The checksum of a file, or null if it cannot be read: a failing disk counts as corruption. */
  private static @Nullable String sumOf(Path file) {
    try {
      return FileOperations.isFile(file) ? FileOperations.sha256(file) : null;
    } catch (StoreException e) {
      throwIfStopping(e);
      return null;
    }
  }

  /** Adds to {@code problems} how a database differs from its manifest. */
  @Nullable StateDigest compareContent(
      Path database, CheckpointManifest manifest, List<String> problems) {
    try {
      StateDigest digest = content.verifyAndDigest(database, manifest.descriptor().revision());
      if (digest.keys() != manifest.digest().keys()) {
        problems.add(
            "It has "
                + digest.keys()
                + " keys; at its creation it had "
                + manifest.digest().keys()
                + ".");
      } else if (!digest.sha256().equals(manifest.digest().sha256())) {
        problems.add("The hash of its content differs from the one in its manifest.");
      }
      return digest;
    } catch (StoreException e) {
      throwIfStopping(e);
      problems.add(
          "Its database cannot be read: " + PathRedactor.removeFrom(StoreErrors.damage(e)));
    }
    return null;
  }

  static void throwIfStopping(StoreException e) {
    if (e.code() == ErrorCode.SHUTTING_DOWN) {
      throw e;
    }
  }
}
