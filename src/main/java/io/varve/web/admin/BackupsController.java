package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.backup.BackupLocation;
import io.varve.backup.ContinuousBackup;
import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.RestoreSource;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.ErrorCode;
import io.varve.store.StoreManager;
import io.varve.web.auth.Requires;
import io.varve.web.http.GetJson;
import io.varve.web.http.PostJson;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/**
 * Lists and restores the continuous backup of this server. No request can name another location.
 */
@RestController
@Requires(Requires.Permission.ADMINISTER)
@Tag(name = "Admin")
record BackupsController(
    @Nullable ContinuousBackup backup,
    CheckpointService checkpoints,
    CheckpointEngine engine,
    StoreManager stores,
    InstantSource clock,
    RestoreGuard replacement) {
  private static final String PATH = "/v1/admin/backups";

  @Operation(
      summary = "List the continuous backup",
      description =
          "Lists the stores that have a backup at `varve.backup.url`, and the"
              + " periods that can be restored for each store.")
  @ApiErrors({ErrorCode.BACKUP_NOT_FOUND, ErrorCode.BACKUP_UNAVAILABLE})
  @ApiResult("The stores and periods that can be restored.")
  @Requires(Requires.Permission.OPERATE)
  @GetJson(PATH)
  BackupsJson listBackups() {
    ContinuousBackup enabled = requireEnabled();
    StoreId open = stores.storeId();
    BackupLocation.Listing listing = enabled.location().inspect();
    List<BackupsJson.Store> found =
        listing.stores().stream().map(catalog -> BackupsJson.Store.of(catalog, open)).toList();
    String error =
        Stream.concat(
                Stream.of(enabled.error(), enabled.retentionError()).filter(Objects::nonNull),
                listing.problems().stream())
            .collect(Collectors.joining(" "));
    return new BackupsJson(enabled.location().toString(), error.isEmpty() ? null : error, found);
  }

  @Operation(
      summary = "Restore the continuous backup to a moment",
      description =
          "Builds the state of a time or a revision in a separate directory, and"
              + " then replaces the store with that state. The store gets a new id, and"
              + " its next revision is higher than all earlier revisions. The backup of"
              + " the replaced store is kept. The request must name the id of the store"
              + " that it replaces, in `If-Match` or in the body.")
  @Parameter(
      name = "If-Match",
      in = ParameterIn.HEADER,
      description =
          "The id of the open store, in quotes. Required unless the body contains the id.",
      example = "\"\\\"3f2a9c01d4e5b678\\\"\"")
  @ApiErrors({ErrorCode.BACKUP_NOT_FOUND, ErrorCode.BACKUP_DAMAGED, ErrorCode.BACKUP_KEY_MISSING})
  @ApiParams.Restore
  @ApiResult("The moment was restored.")
  @ServedBy(ServedBy.Node.LOCAL)
  @PostJson(PATH + "/restore")
  CheckpointJson.Restored restoreBackup(ApiRequest request, @RequestBody BackupsJson.Restore body) {
    replacement.requireStandalone();
    ContinuousBackup enabled = requireEnabled();
    var replaced = RestorePrecondition.of(request, new RestorePrecondition.Body(body.storeId()));
    StoreId open = stores.storeId();
    StoreId from = body.source(open);
    RestoreSource source =
        enabled
            .location()
            .ofStore(from)
            .at(body.target(), replacement.keepFreeBytes(), engine, clock);
    return replacement.run(
        request, replaced, (precondition, swap) -> checkpoints.restore(source, precondition, swap));
  }

  private ContinuousBackup requireEnabled() {
    if (backup == null) {
      throw StoreErrors.of(
          ErrorCode.BACKUP_NOT_FOUND,
          "This server has no continuous backup. Set varve.backup.url to start one.");
    }
    return backup;
  }
}
