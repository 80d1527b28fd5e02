package io.varve.web.admin;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.backup.BackupCatalog;
import io.varve.backup.RestoreTarget;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Schema(name = "Backups", description = "The content of the continuous backup.")
record BackupsJson(
    @Schema(description = "The location of the backup.", example = "s3://backups/varve") String url,
    @Schema(
            description =
                "The problems of the backup: why the uploads of this node fail or have"
                    + " stopped, which stores cannot be restored, and which parts of the commit"
                    + " log are missing. Omitted if there is no problem.",
            example =
                "Cannot use the backup at s3://backups/varve. The server responded with 403"
                    + " (AccessDenied).")
        @Nullable String error,
    @Schema(description = "The stores that have a backup at this location, the oldest first.")
        List<Store> stores) {

  @Schema(name = "BackupStore", description = "The backup of one store.")
  record Store(
      @Schema(description = "The id of the store.", example = "3f2a9c01d4e5b678") String storeId,
      @Schema(description = "Whether this is the open store.", example = "true") boolean current,
      @Schema(description = "The complete checkpoints, the oldest first.")
          List<CheckpointSummary> checkpoints,
      @Schema(description = "The periods that can be restored, the oldest first.")
          List<Range> ranges) {

    static Store of(BackupCatalog catalog, StoreId open) {
      return new Store(
          catalog.storeId().text(),
          catalog.storeId().equals(open),
          catalog.checkpoints().stream()
              .map(
                  one ->
                      new CheckpointSummary(one.id(), one.revision(), one.createdAt(), one.bytes()))
              .toList(),
          catalog.ranges().stream()
              .map(
                  one ->
                      new Range(one.fromRevision(), one.fromTime(), one.toRevision(), one.toTime()))
              .toList());
    }
  }

  @Schema(name = "BackupCheckpoint", description = "A checkpoint in a backup.")
  record CheckpointSummary(
      @Schema(
              description =
                  "The id of the checkpoint, which consists of its time and its revision.",
              example = "20261124T104500Z-r913")
          String id,
      @Schema(description = "The revision whose state the checkpoint contains.", example = "913")
          long revision,
      @Schema(
              description = "The time when the checkpoint was created.",
              example = "2026-11-24T10:45:00Z")
          Instant createdAt,
      @Schema(description = "The size of the checkpoint's files, in bytes.", example = "1048576")
          long bytes) {}

  @Schema(
      name = "BackupRange",
      description = "A period in which every moment can be restored, including both bounds.")
  record Range(
      @Schema(description = "The oldest revision.", example = "913") long fromRevision,
      @Schema(description = "The oldest time.", example = "2026-11-24T10:45:00Z") Instant fromTime,
      @Schema(description = "The newest revision.", example = "4200") long toRevision,
      @Schema(description = "The newest time.", example = "2026-11-25T08:00:10Z") Instant toTime) {}

  @Schema(
      name = "BackupRestoreRequest",
      description = "The store to replace, and the moment to restore.")
  record Restore(
      @Schema(
              description = "The id of the open store. Required unless `If-Match` contains it.",
              example = "3f2a9c01d4e5b678")
          @Nullable String storeId,
      @Schema(
              description =
                  "The id of the store whose backup is restored. The default is the open store.",
              example = "3f2a9c01d4e5b678")
          @Nullable String from,
      @Schema(
              description =
                  "A time (RFC 3339), or a revision as a string; by default the newest moment.",
              example = "2026-11-24T18:30:00Z")
          @Nullable String to) {

    RestoreTarget target() {
      try {
        return RestoreTarget.parse(to);
      } catch (IllegalArgumentException e) {
        throw StoreErrors.malformed("to", String.valueOf(e.getMessage()));
      }
    }

    StoreId source(StoreId open) {
      return from == null ? open : RestorePrecondition.storeId("from", from);
    }
  }
}
