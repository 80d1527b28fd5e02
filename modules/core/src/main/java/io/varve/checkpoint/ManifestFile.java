package io.varve.checkpoint;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes the file {@code manifest.json}. Later versions may add fields, which are ignored
 * here.
 */
final class ManifestFile {
  static final String NAME = "manifest.json";

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(
              DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
              DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .build();

  private ManifestFile() {}

  static byte[] format(CheckpointManifest manifest) {
    return JSON.writeValueAsBytes(manifest);
  }

  /**
   * Reads the manifest in the directory of a checkpoint; returns null if it is missing or invalid.
   */
  static @Nullable CheckpointManifest read(Path checkpoint) {
    Path file = checkpoint.resolve(NAME);
    return FileOperations.isFile(file) ? parse(FileOperations.read(file)) : null;
  }

  /** Parses the content of the file; returns null if it is invalid. */
  static @Nullable CheckpointManifest parse(byte[] content) {
    try {
      return JSON.readValue(content, CheckpointManifest.class);
    } catch (JacksonException _) {
      return null;
    }
  }
}
