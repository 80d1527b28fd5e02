package io.varve.web.admin;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.backup.BackupCatalog;
import io.varve.backup.RestoreTarget;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.web.openapi.Doc;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Schema(name = "Backups", description = "The content of the continuous backup.")
record BackupsJson(
    @Doc("The location of the backup.") @Doc.Example("s3://backups/varve") String url,
    @Doc(
            "The problems of the backup: why the uploads of this node fail or have stopped, which"
                + " stores cannot be restored, and which parts of the commit log are missing."
                + " Omitted if there is no problem.")
        @Doc.Example(
            "Cannot use the backup at s3://backups/varve. The server responded with 403"
                + " (AccessDenied).")
        @Nullable String error,
    @Doc("The stores that have a backup at this location, the oldest first.") List<Store> stores) {

  @Schema(name = "BackupStore", description = "The backup of one store.")
  record Store(
      String storeId,
      @Doc("Whether this is the open store.") boolean current,
      @Doc("The complete checkpoints, the oldest first.") List<CheckpointSummary> checkpoints,
      @Doc("The periods that can be restored, the oldest first.") List<Range> ranges) {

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
      @Doc("The id of the checkpoint, which consists of its time and its revision.")
          @Doc.Example("20261124T104500Z-r913")
          String id,
      @Doc("The revision whose state the checkpoint contains.") long revision,
      @Doc("The time when the checkpoint was created.") @Doc.Example("2026-11-24T10:45:00Z")
          Instant createdAt,
      @Doc("The size of the checkpoint's files, in bytes.") @Doc.Example("1048576") long bytes) {}

  @Schema(
      name = "BackupRange",
      description = "A period in which every moment can be restored, including both bounds.")
  record Range(
      @Doc("The oldest revision.") long fromRevision,
      @Doc("The oldest time.") @Doc.Example("2026-11-24T10:45:00Z") Instant fromTime,
      @Doc("The newest revision.") @Doc.Example("4200") long toRevision,
      @Doc("The newest time.") @Doc.Example("2026-11-25T08:00:10Z") Instant toTime) {}

  @Schema(
      name = "BackupRestoreRequest",
      description = "The store to replace, and the moment to restore.")
  record Restore(
      @Doc("The id of the open store. Required unless `If-Match` contains it.")
          @Nullable String storeId,
      @Doc("The id of the store whose backup is restored. The default is the open store.")
          @Doc.Example("3f2a9c01d4e5b678")
          @Nullable String from,
      @Doc("A time (RFC 3339), or a revision as a string; by default the newest moment.")
          @Doc.Example("2026-11-24T18:30:00Z")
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
