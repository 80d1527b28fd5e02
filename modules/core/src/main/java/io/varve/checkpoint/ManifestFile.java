package io.varve.checkpoint;

import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.mvcc.read.StateDigest;
import io.varve.mvcc.recovery.CheckpointDescriptor;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes the file {@code manifest.json}. Later versions may add fields, which are ignored
 * here.
 */
public final class ManifestFile {
  static final String NAME = "manifest.json";

  private ManifestFile() {}

  static byte[] format(CheckpointManifest manifest) {
    return JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsBytes(toJson(manifest));
  }

  /** Returns the fields of the file. */
  public static JsonNode toJson(CheckpointManifest manifest) {
    CheckpointDescriptor descriptor = manifest.descriptor();
    return JsonMapper.shared()
        .createObjectNode()
        .put("id", manifest.id())
        .put("storeId", descriptor.storeId().text())
        .put("revision", descriptor.revision().value())
        .put("ceiling", descriptor.ceiling().value())
        .put("createdAt", manifest.createdAt().toString())
        .put("origin", manifest.origin().name())
        .put("formatVersion", descriptor.formatVersion())
        .put("engineVersion", manifest.engineVersion())
        .put("varveVersion", manifest.varveVersion())
        .put("bytes", manifest.bytes())
        .put("keys", manifest.digest().keys())
        .put("contentSha256", manifest.digest().sha256());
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
      JsonNode json = JsonMapper.shared().readTree(content);
      return new CheckpointManifest(
          text(json, "id"),
          new CheckpointDescriptor(
              new StoreId(text(json, "storeId")),
              new Revision(json.path("revision").longValue()),
              new Revision(json.path("ceiling").longValue()),
              json.path("formatVersion").intValue()),
          Instant.parse(text(json, "createdAt")),
          CheckpointOrigin.valueOf(text(json, "origin")),
          text(json, "engineVersion"),
          text(json, "varveVersion"),
          json.path("bytes").longValue(),
          new StateDigest(json.path("keys").longValue(), text(json, "contentSha256")));
    } catch (JacksonException | IllegalArgumentException | DateTimeException _) {
      return null;
    }
  }

  private static String text(JsonNode json, String field) {
    return json.path(field).stringValueOpt().orElseThrow(IllegalArgumentException::new);
  }
}
