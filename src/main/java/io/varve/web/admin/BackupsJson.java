package io.varve.web.admin;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.backup.BackupCatalog;
import io.varve.backup.RestoreTarget;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Schema(name = "Backups", description = "What the continuous backup can restore.")
record BackupsJson(
    @Schema(description = "Where the backup is.", example = "s3://backups/varve") String url,
    @Schema(
            description =
                "Why the uploads of this node fail or have stopped, which stores cannot be"
                    + " restored, and which parts of the log are missing; absent if all is well.",
            example =
                "Cannot use the backup at s3://backups/varve. The server responded with 403"
                    + " (AccessDenied).")
        @Nullable String error,
    @Schema(description = "The stores that have backed up there, the oldest first.")
        List<Store> stores) {

  @Schema(name = "BackupStore", description = "The backup of one store.")
  record Store(
      @Schema(description = "The id of the store.", example = "3f2a9c01d4e5b678") String storeId,
      @Schema(description = "Whether this is the open store.", example = "true") boolean current,
      @Schema(description = "The complete checkpoints, the oldest first.")
          List<CheckpointSummary> checkpoints,
      @Schema(description = "The moments that can be restored, the oldest first.")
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
      @Schema(description = "Its time and revision.", example = "20261124T104500Z-r913") String id,
      @Schema(description = "The revision whose state it contains.", example = "913") long revision,
      @Schema(description = "When it was created.", example = "2026-11-24T10:45:00Z")
          Instant createdAt,
      @Schema(description = "The size of its files, in bytes.", example = "1048576") long bytes) {}

  @Schema(
      name = "BackupRange",
      description = "Moments that can all be restored; the bounds are included.")
  record Range(
      @Schema(description = "The oldest revision.", example = "913") long fromRevision,
      @Schema(description = "The oldest time.", example = "2026-11-24T10:45:00Z") Instant fromTime,
      @Schema(description = "The newest revision.", example = "4200") long toRevision,
      @Schema(description = "The newest time.", example = "2026-11-25T08:00:10Z") Instant toTime) {}

  @Schema(
      name = "BackupRestoreRequest",
      description = "The store that is replaced, and the moment that replaces it.")
  record Restore(
      @Schema(
              description = "The id of the open store. Required unless `If-Match` contains it.",
              example = "3f2a9c01d4e5b678")
          @Nullable String storeId,
      @Schema(
              description = "The store whose backup is restored; by default the open one.",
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
