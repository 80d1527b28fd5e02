package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointService;
import io.varve.model.api.ErrorCode;
import io.varve.web.auth.Requires;
import io.varve.web.http.GetJson;
import io.varve.web.http.PostJson;
import io.varve.web.idempotency.IdempotencyKey;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import java.net.URI;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Creates, lists, verifies and restores checkpoints. */
@RestController
@ServedBy(ServedBy.Node.LOCAL)
@Requires(Requires.Permission.ADMINISTER)
@Tag(name = "Admin")
record CheckpointsController(
    CheckpointService checkpoints,
    ManualCheckpoints manual,
    WorkPools pools,
    RestoreGuard replacement) {
  private static final String PATH = "/v1/admin/checkpoints";

  @Operation(summary = "List the checkpoints")
  @ApiResult("The checkpoints.")
  @Requires(Requires.Permission.OPERATE)
  @GetJson(PATH)
  CheckpointJson.Listing listCheckpoints() {
    return new CheckpointJson.Listing(
        checkpoints.list().stream().map(CheckpointJson.Details::of).toList());
  }

  @Operation(
      summary = "Create a checkpoint",
      description =
          "Copies the newest state of the store into a new directory, and verifies the copy if the"
              + " settings require it. Reads and writes continue meanwhile.")
  @Parameter(
      name = IdempotencyKey.HEADER,
      in = ParameterIn.HEADER,
      description =
          "A unique name for this request. Until this node restarts, or has got 100 other keys, a"
              + " repetition returns the same checkpoint.",
      example = "before-upgrade")
  @ApiErrors({ErrorCode.JOB_RUNNING, ErrorCode.CHECKPOINT_DAMAGED, ErrorCode.DISK_FULL})
  @ApiResult(value = "The checkpoint was created.", created = true)
  @Requires(Requires.Permission.OPERATE)
  @PostMapping(path = PATH, produces = MediaType.APPLICATION_JSON_VALUE)
  ResponseEntity<CheckpointJson.Details> createCheckpoint(ApiRequest request) {
    CheckpointManifest created =
        manual.create(IdempotencyKey.of(request.call(), request.caller().principal().id()));
    return ResponseEntity.created(URI.create(request.getContextPath() + PATH + "/" + created.id()))
        .body(CheckpointJson.Details.of(created));
  }

  @Operation(summary = "Read the description of a checkpoint")
  @ApiParams.CheckpointId
  @ApiResult("The checkpoint.")
  @Requires(Requires.Permission.OPERATE)
  @GetJson(PATH + "/{id}")
  CheckpointJson.Details getCheckpoint(@PathVariable String id) {
    return CheckpointJson.Details.of(checkpoints.get(id));
  }

  @Operation(summary = "Delete a checkpoint")
  @ApiParams.CheckpointId
  @ApiErrors(ErrorCode.JOB_RUNNING)
  @ApiResult("The checkpoint was deleted.")
  @DeleteMapping(path = PATH + "/{id}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void deleteCheckpoint(@PathVariable String id) {
    pools.job(
        () -> {
          checkpoints.delete(id);
          return true;
        });
  }

  @Operation(
      summary = "Verify a checkpoint",
      description =
          "Reads every byte of the checkpoint and compares it with the checksums from its creation."
              + " Changes nothing.")
  @ApiParams.CheckpointId
  @ApiErrors({ErrorCode.JOB_RUNNING, ErrorCode.UNKNOWN_FORMAT})
  @ApiResult("The result. Corruption is reported here, not as an error.")
  @Requires(Requires.Permission.OPERATE)
  @PostMapping(path = PATH + "/{id}/verify", produces = MediaType.APPLICATION_JSON_VALUE)
  CheckpointJson.Verification verifyCheckpoint(@PathVariable String id) {
    return CheckpointJson.Verification.of(pools.job(() -> checkpoints.verify(id)));
  }

  @Operation(
      summary = "Restore a checkpoint",
      description =
          "Verifies the checkpoint and replaces the store with a copy of it. The"
              + " replaced store is kept in the continuous backup, or otherwise in a new"
              + " checkpoint. The store gets a new id, and its next revision is higher"
              + " than all earlier revisions. Other requests get 503 during the restore."
              + " The request must name the id of the store that it replaces, in"
              + " `If-Match` or in the body. A repeated request is therefore refused,"
              + " because the store has a new id by then.")
  @ApiParams.CheckpointId
  @Parameter(
      name = "If-Match",
      in = ParameterIn.HEADER,
      description =
          "The id of the open store, in quotes. Required unless the body contains the id.",
      example = "\"\\\"3f2a9c01d4e5b678\\\"\"")
  @ApiErrors(ErrorCode.CHECKPOINT_DAMAGED)
  @ApiParams.Restore
  @ApiResult("The checkpoint was restored.")
  @PostJson(PATH + "/{id}/restore")
  CheckpointJson.Restored restoreCheckpoint(
      ApiRequest request,
      @PathVariable String id,
      @RequestBody(required = false) RestorePrecondition.@Nullable Body body) {
    replacement.requireStandalone();
    RestorePrecondition replaced = RestorePrecondition.of(request, body);
    return replacement.run(
        request, replaced, (precondition, swap) -> checkpoints.restore(id, precondition, swap));
  }
}
