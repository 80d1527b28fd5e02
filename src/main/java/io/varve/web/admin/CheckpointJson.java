package io.varve.web.admin;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.checkpoint.Checkpoint;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointVerification;
import io.varve.checkpoint.RestoredCheckpoint;
import io.varve.web.openapi.Doc;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON responses about checkpoints. */
final class CheckpointJson {
  private CheckpointJson() {}

  @Schema(name = "Checkpoints", description = "The checkpoints.")
  record Listing(@Doc("The checkpoints, newest first.") List<Details> checkpoints) {}

  @Schema(
      name = "Checkpoint",
      description =
          "A checkpoint. If its manifest cannot be read, the checkpoint is corrupt,"
              + " and only `id` is present.")
  record Details(
      @Doc("The id, which is also the name of its directory.") @Doc.Example("20261124T104500Z-r913")
          String id,
      @Doc("The revision whose state the checkpoint contains.") @Nullable Long revision,
      @Doc("The size of the checkpoint's database files, in bytes.") @Doc.Example("1048576")
          @Nullable Long bytes,
      @Doc("The number of keys at the checkpoint's revision.") @Doc.Example("4200")
          @Nullable Long keys,
      @Doc("The time when the creation of the checkpoint started.")
          @Doc.Example("2026-11-24T10:45:00Z")
          @Nullable Instant createdAt,
      @Doc(
              "`MANUAL` for a checkpoint that was created on request, `SCHEDULED` for a checkpoint"
                  + " that was created on a schedule. Only a limited number of scheduled"
                  + " checkpoints is retained.")
          @Doc.Example("MANUAL")
          @Nullable CheckpointOrigin origin,
      @Doc("The id of the store from which the checkpoint was created.") @Nullable String storeId,
      @Doc("The highest revision that the store had reserved.") @Doc.Example("1048576")
          @Nullable Long ceiling,
      @Doc("The version of the on-disk format.") @Doc.Example("2") @Nullable Integer formatVersion,
      @Doc("The version of RocksDB that wrote the checkpoint.") @Doc.Example("11.8.1")
          @Nullable String engineVersion,
      @Doc("The version of Varve that wrote the checkpoint.") @Doc.Example("0.6.0")
          @Nullable String varveVersion,
      @Doc("A SHA-256 hash over all keys and values at the checkpoint's revision.")
          @Doc.Example("9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08")
          @Nullable String contentSha256) {
    static Details of(Checkpoint checkpoint) {
      CheckpointManifest manifest = checkpoint.manifest();
      return manifest == null
          ? new Details(
              checkpoint.id(), null, null, null, null, null, null, null, null, null, null, null)
          : of(manifest);
    }

    static Details of(CheckpointManifest manifest) {
      return new Details(
          manifest.id(),
          manifest.revision(),
          manifest.bytes(),
          manifest.digest().keys(),
          manifest.createdAt(),
          manifest.origin(),
          manifest.storeId(),
          manifest.ceiling(),
          manifest.descriptor().formatVersion(),
          manifest.engineVersion(),
          manifest.varveVersion(),
          manifest.digest().sha256());
    }
  }

  @Schema(name = "CheckpointVerification", description = "The result of a verification.")
  record Verification(
      @Doc("The id of the checkpoint.") @Doc.Example("20261124T104500Z-r913") String id,
      @Doc("Whether the checkpoint is unchanged since its creation.") boolean ok,
      @Doc("The problems that were found.") @Doc.Example("[\"File db/000012.sst was changed.\"]")
          List<String> problems,
      @Doc("The number of files in the checkpoint.") @Doc.Example("14") long files,
      @Doc("The size of the checkpoint's files, in bytes.") @Doc.Example("1048576") long bytes,
      @Doc("The number of keys at the checkpoint's revision; 0 if a file is corrupt.")
          @Doc.Example("4200")
          long keys,
      @Doc("The revision whose state the checkpoint contains; 0 if the manifest cannot be read.")
          long revision,
      @Doc("The duration of the verification, in milliseconds.") @Doc.Example("380")
          long durationMs) {
    static Verification of(CheckpointVerification found) {
      return new Verification(
          found.id(),
          found.ok(),
          found.problems(),
          found.files(),
          found.bytes(),
          found.keys(),
          found.revision(),
          found.took().toMillis());
    }
  }

  @Schema(name = "RestoredCheckpoint", description = "The result of a restore.")
  record Restored(
      @Doc("The id of the checkpoint.") @Doc.Example("20261124T104500Z-r913") String id,
      @Doc("The new id of the store.") @Doc.Example("b178ac01d4e5f690") String storeId,
      @Doc("The revision whose state the store has now.") long revision,
      @Doc("The next commit gets a higher revision than this number.") @Doc.Example("1049489")
          long ceiling,
      @Doc(
              "The id of a new checkpoint that contains the replaced store. The checkpoint is kept"
                  + " until you delete it. Omitted if the continuous backup contains the replaced"
                  + " store, if that store was empty, or if a forced restore could not create the"
                  + " checkpoint.")
          @Doc.Example("20261125T080010Z-r4200")
          @Nullable String replacedCheckpoint,
      @Doc(
              "The damage that the restore found in the backup, and whether the newest state was"
                  + " lost because of it. Omitted if no damage was found.")
          @Doc.Example("[\"Object 3f2a9c01d4e5b678/files/9f86 of the backup is missing.\"]")
          @Nullable List<String> warnings) {
    static Restored of(RestoredCheckpoint restored, @Nullable String replacedCheckpoint) {
      return new Restored(
          restored.id(),
          restored.storeId().text(),
          restored.revision().value(),
          restored.ceiling().value(),
          replacedCheckpoint,
          restored.warnings().isEmpty() ? null : restored.warnings());
    }
  }
}
