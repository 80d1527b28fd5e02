package io.varve.backup;

import io.varve.model.Sha256;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The files of a checkpoint in a backup. Stored as JSON; later versions may add fields.
 *
 * @param ceiling the highest revision that the store had reserved
 * @param formatVersion the version of the on-disk format
 * @param hasCopy whether the manifest was also written to {@link BackupCheckpoint#COPIES}
 * @param erasedTo the revision of the newest erasure whose data the checkpoint does not have, or 0
 */
record BackupManifest(
    String storeId,
    long revision,
    long ceiling,
    int formatVersion,
    List<File> files,
    boolean hasCopy,
    long erasedTo) {
  /** The directory of the files, which are named by their hashes. */
  static final String FILES = "files";

  /** The maximum size of a manifest, which suffices for a million files. */
  private static final int MAX_BYTES = 128 << 20;

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(
              DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
              DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .build();

  /** A file of the database. The components are checked, since they become parts of paths. */
  record File(String name, long bytes, String sha256) {
    File {
      if (!name.matches("[A-Za-z0-9][A-Za-z0-9.-]{0,63}")
          || !sha256.matches("[0-9a-f]{64}")
          || bytes < 0) {
        throw new IllegalArgumentException("A file has an invalid name, size or hash.");
      }
    }

    String path(StoreId storeId) {
      return storeId + "/" + FILES + "/" + sha256;
    }

    /**
     * Downloads the file, and passes its parts to a sink, which is requested anew for each attempt.
     * Throws {@code BACKUP_DAMAGED} if the file differs from the uploaded file.
     */
    void read(ObjectStore objects, StoreId storeId, Supplier<Consumer<ByteBuffer>> sinks) {
      String found =
          objects.read(path(storeId), content -> Sha256.of(content, bounded(storeId, sinks.get())));
      if (!found.equals(sha256)) {
        throw BackupErrors.damaged(path(storeId), "was cut or changed");
      }
    }

    private Consumer<ByteBuffer> bounded(StoreId storeId, Consumer<ByteBuffer> sink) {
      AtomicLong left = new AtomicLong(bytes);
      return part -> {
        if (left.addAndGet(-part.remaining()) < 0) {
          throw BackupErrors.damaged(path(storeId), "is longer than its manifest says");
        }
        sink.accept(part);
      };
    }
  }

  /**
   * Downloads a manifest. Throws {@code BACKUP_DAMAGED} unless the content matches the name of the
   * manifest.
   */
  static BackupManifest read(
      ObjectStore objects, StoreId storeId, BackupCheckpoint checkpoint, String directory) {
    String path = checkpoint.path(storeId, directory);
    byte[] json = objects.read(path, content -> content.readNBytes(MAX_BYTES));
    if (!Sha256.of(json).startsWith(checkpoint.manifestHash())) {
      throw BackupErrors.damaged(path, "was cut or changed");
    }
    BackupManifest manifest;
    try {
      ObjectNode fields = JSON.readValue(json, ObjectNode.class);
      var _ = fields.putIfAbsent("hasCopy", BooleanNode.FALSE);
      var _ = fields.putIfAbsent("erasedTo", LongNode.valueOf(0));
      manifest = JSON.treeToValue(fields, BackupManifest.class);
    } catch (JacksonException _) {
      throw BackupErrors.damaged(path, "is not a valid manifest");
    }
    if (!manifest.storeId.equals(storeId.text()) || manifest.revision != checkpoint.revision()) {
      throw BackupErrors.damaged(path, "is from another backup");
    }
    return manifest;
  }

  /**
   * Downloads either copy of a complete checkpoint's manifest. If both copies are damaged, throws
   * the error of the first copy.
   */
  static BackupManifest readEither(
      ObjectStore objects, StoreId storeId, BackupCheckpoint checkpoint) {
    try {
      return read(objects, storeId, checkpoint, BackupCheckpoint.COMPLETE);
    } catch (StoreException first) {
      var _ = BackupErrors.damageOf(first);
      return BackupErrors.unlessDamaged(
              () -> read(objects, storeId, checkpoint, BackupCheckpoint.COPIES))
          .orElseThrow(() -> first);
    }
  }

  /**
   * Rebuilds the content of a file that can be derived without a download: an empty file, or the
   * file that names RocksDB's only MANIFEST.
   */
  Optional<String> derive(File file) {
    if (file.bytes() == 0) {
      return Optional.of("");
    }
    List<String> named =
        files.stream().map(File::name).filter(name -> name.startsWith("MANIFEST-")).toList();
    return file.name().equals("CURRENT") && named.size() == 1
        ? Optional.of(named.getFirst() + "\n")
        : Optional.empty();
  }

  long totalBytes() {
    return files.stream().mapToLong(File::bytes).sum();
  }

  byte[] encode() {
    return JSON.writeValueAsBytes(this);
  }

  BackupCheckpoint describe(Instant createdAt) {
    return new BackupCheckpoint(
        revision,
        createdAt,
        totalBytes(),
        Sha256.of(encode()).substring(0, BackupCheckpoint.HASH_DIGITS));
  }
}
