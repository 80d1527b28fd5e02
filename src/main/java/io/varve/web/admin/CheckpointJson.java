package io.varve.web.admin;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.checkpoint.Checkpoint;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointVerification;
import io.varve.checkpoint.RestoredCheckpoint;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The JSON responses about checkpoints. */
final class CheckpointJson {
  private CheckpointJson() {}

  @Schema(name = "Checkpoints", description = "The checkpoints.")
  record Listing(
      @Schema(description = "The checkpoints, newest first.") List<Details> checkpoints) {
    static Listing of(List<Checkpoint> found) {
      return new Listing(found.stream().map(Details::of).toList());
    }
  }

  @Schema(
      name = "Checkpoint",
      description =
          "A checkpoint. If its manifest cannot be read, the checkpoint is corrupt,"
              + " and only `id` is present.")
  record Details(
      @Schema(
              description = "The id, which is also the name of its directory.",
              example = "20261124T104500Z-r913")
          String id,
      @Schema(description = "The revision whose state the checkpoint contains.", example = "913")
          @Nullable Long revision,
      @Schema(
              description = "The size of the checkpoint's database files, in bytes.",
              example = "1048576")
          @Nullable Long bytes,
      @Schema(description = "The number of keys at the checkpoint's revision.", example = "4200")
          @Nullable Long keys,
      @Schema(
              description = "The time when the creation of the checkpoint started.",
              example = "2026-11-24T10:45:00Z")
          @Nullable Instant createdAt,
      @Schema(
              description =
                  "`MANUAL` for a checkpoint that was created on request, `SCHEDULED` for a"
                      + " checkpoint that was created on a schedule. Only a limited number of"
                      + " scheduled checkpoints is retained.",
              example = "MANUAL")
          @Nullable CheckpointOrigin origin,
      @Schema(
              description = "The id of the store from which the checkpoint was created.",
              example = "3f2a9c01d4e5b678")
          @Nullable String storeId,
      @Schema(
              description = "The highest revision that the store had reserved.",
              example = "1048576")
          @Nullable Long ceiling,
      @Schema(description = "The version of the on-disk format.", example = "2")
          @Nullable Integer formatVersion,
      @Schema(description = "The version of RocksDB that wrote the checkpoint.", example = "11.8.1")
          @Nullable String engineVersion,
      @Schema(description = "The version of Varve that wrote the checkpoint.", example = "0.1.0")
          @Nullable String varveVersion,
      @Schema(
              description = "A SHA-256 hash over all keys and values at the checkpoint's revision.",
              example = "9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08")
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
          manifest.keys(),
          manifest.createdAt(),
          manifest.origin(),
          manifest.storeId(),
          manifest.ceiling(),
          manifest.formatVersion(),
          manifest.engineVersion(),
          manifest.varveVersion(),
          manifest.contentSha256());
    }
  }

  @Schema(name = "CheckpointVerification", description = "The result of a verification.")
  record Verification(
      @Schema(description = "The id of the checkpoint.", example = "20261124T104500Z-r913")
          String id,
      @Schema(
              description = "Whether the checkpoint is unchanged since its creation.",
              example = "true")
          boolean ok,
      @Schema(
              description = "The problems that were found.",
              example = "[\"File db/000012.sst was changed.\"]")
          List<String> problems,
      @Schema(description = "The number of files in the checkpoint.", example = "14") long files,
      @Schema(description = "The size of the checkpoint's files, in bytes.", example = "1048576")
          long bytes,
      @Schema(
              description =
                  "The number of keys at the checkpoint's revision; 0 if a file is corrupt.",
              example = "4200")
          long keys,
      @Schema(
              description =
                  "The revision whose state the checkpoint contains; 0 if the manifest"
                      + " cannot be read.",
              example = "913")
          long revision,
      @Schema(description = "The duration of the verification, in milliseconds.", example = "380")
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
      @Schema(description = "The id of the checkpoint.", example = "20261124T104500Z-r913")
          String id,
      @Schema(description = "The new id of the store.", example = "b178ac01d4e5f690")
          String storeId,
      @Schema(description = "The revision whose state the store has now.", example = "913")
          long revision,
      @Schema(
              description = "The next commit gets a higher revision than this number.",
              example = "1049489")
          long ceiling,
      @Schema(
              description =
                  "The id of a new checkpoint that contains the replaced store. The"
                      + " checkpoint is kept until you delete it. Omitted if the continuous"
                      + " backup contains the replaced store, if that store was empty, or if a"
                      + " forced restore could not create the checkpoint.",
              example = "20261125T080010Z-r4200")
          @Nullable String replacedCheckpoint,
      @Schema(
              description =
                  "The damage that the restore found in the backup, and whether the newest"
                      + " state was lost because of it. Omitted if no damage was found.",
              example = "[\"Object 3f2a9c01d4e5b678/files/9f86 of the backup is missing.\"]")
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
