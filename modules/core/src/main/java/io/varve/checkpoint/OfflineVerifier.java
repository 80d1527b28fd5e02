package io.varve.checkpoint;

import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Verifies checkpoints without a running service, and changes nothing. Thread-safe. */
public final class OfflineVerifier {
  private final CheckpointVerifier verifier;

  /**
   * The result for one checkpoint.
   *
   * @param manifest null if it cannot be read
   * @param problems empty if the checkpoint is intact
   */
  public record Result(
      Path directory, @Nullable CheckpointManifest manifest, List<String> problems) {}

  /**
   * Creates a verifier. {@code opening} opens a database without changing it, like {@link
   * CheckpointEngine#openReadOnly}.
   */
  public OfflineVerifier(BiFunction<Path, Path, StorageService> opening) {
    this.verifier = new CheckpointVerifier(new CheckpointReader(opening));
  }

  /** Whether {@code directory} looks like a checkpoint, intact or not. */
  public static boolean isCheckpoint(Path directory) {
    return FileOperations.exists(directory.resolve(ManifestFile.NAME))
        || FileOperations.exists(directory.resolve(ChecksumFile.NAME));
  }

  /** Verifies all checkpoints in {@code parent} that this version can read, newest first. */
  public List<Result> verifyAll(Path parent) {
    return FileOperations.list(parent).stream()
        .filter(Checkpoint::isAt)
        .map(Checkpoint::at)
        .filter(checkpoint -> !checkpoint.hasOtherFormat())
        .sorted(Comparator.comparingLong(Checkpoint::revision).reversed())
        .map(checkpoint -> verify(parent.resolve(checkpoint.id())))
        .toList();
  }

  /** Verifies a checkpoint, whose directory may have any name. Throws {@code UNKNOWN_FORMAT}. */
  public Result verify(Path directory) {
    CheckpointManifest manifest = ManifestFile.read(directory);
    CheckpointId id = manifest == null ? null : CheckpointId.parse(manifest.id());
    List<String> problems =
        id == null
            ? List.of("File " + ManifestFile.NAME + " is missing or not a valid manifest.")
            : verifier.verify(id, directory).problems();
    return new Result(directory, manifest, problems);
  }
}
