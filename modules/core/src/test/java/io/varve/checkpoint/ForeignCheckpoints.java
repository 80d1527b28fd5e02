package io.varve.checkpoint;

import io.varve.storage.rocksdb.ForeignStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

/** Writes checkpoints as other versions of Varve leave them. */
public final class ForeignCheckpoints {
  private ForeignCheckpoints() {}

  /** Turns a checkpoint into an intact one of {@code format}. */
  public static void convert(Path checkpoint, int format) throws IOException {
    ForeignStores.write(checkpoint.resolve(CheckpointVerifier.DATABASE), format);
    Path manifest = checkpoint.resolve(ManifestFile.NAME);
    Files.writeString(
        manifest,
        Files.readString(manifest).replaceFirst("(\"formatVersion\" *: *)[0-9]+", "$1" + format));
    SortedMap<String, String> sums = new TreeMap<>();
    ChecksumFile.files(checkpoint)
        .forEach((name, file) -> sums.put(name, FileOperations.sha256(file)));
    Files.write(checkpoint.resolve(ChecksumFile.NAME), ChecksumFile.format(sums));
  }
}
