package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.model.IdempotencyId;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Hold;
import io.varve.mvcc.holds.RevisionHolds;
import io.varve.mvcc.idempotency.IdempotencyErrors;
import io.varve.store.StoreManager;
import io.varve.web.auth.Requires;
import io.varve.web.http.FieldValidation;
import io.varve.web.http.GetJson;
import io.varve.web.http.PostJson;
import io.varve.web.idempotency.IdempotencyKey;
import io.varve.web.json.BoundsJson;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiRequest;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Manages holds, which protect a revision from prune for long-running readers. */
@RestController
@Requires(Requires.Permission.OPERATE)
@Tag(name = "Admin")
record HoldsController(StoreManager stores) {
  private static final String PATH = "/v1/admin/holds";

  private RevisionHolds holds() {
    return stores.store().holds();
  }

  @Operation(
      summary = "Hold a revision",
      description =
          "Keeps the revision readable until the hold expires or is released. The"
              + " hold protects the revision from prune, and survives restarts. If the"
              + " commit log is off and a crash loses the revision, the hold ends.")
  @Parameter(
      name = IdempotencyKey.HEADER,
      in = ParameterIn.HEADER,
      description =
          "A unique name for this request. While the hold lasts, a repetition returns it.",
      example = "export-4711")
  @ApiErrors.AtRevision
  @ApiErrors(ErrorCode.IDEMPOTENCY_KEY_REUSED)
  @ApiResult(value = "The revision is held.", created = true)
  @PostJson(PATH)
  ResponseEntity<HoldJson> addHold(ApiRequest request, @RequestBody AddRequest body) {
    Duration ttl = ttl(body.ttl());
    Revision revision = body.revisionOrNull();
    String label = FieldValidation.label(body.label());
    IdempotencyId key = IdempotencyKey.of(request.call(), request.caller().principal().id());
    long id = key == null ? ThreadLocalRandom.current().nextLong() : key.high();
    Hold hold = holds().add(HexFormat.of().toHexDigits(id), revision, ttl, label);
    if (!Objects.equals(label, hold.label())
        || (revision != null && !revision.equals(hold.revision()))) {
      throw IdempotencyErrors.idempotencyKeyReused();
    }
    HoldJson created = HoldJson.of(hold);
    return ResponseEntity.created(URI.create(request.getContextPath() + PATH + "/" + created.id()))
        .body(created);
  }

  @Operation(summary = "List the holds")
  @ApiResult("The holds in force.")
  @GetJson(PATH)
  HoldJson.Listing listHolds() {
    return new HoldJson.Listing(holds().list().stream().map(HoldJson::of).toList());
  }

  @Operation(summary = "Read a hold")
  @ApiParams.HoldId
  @ApiResult("The hold.")
  @GetJson(PATH + "/{id}")
  HoldJson getHold(@PathVariable String id) {
    return HoldJson.of(holds().find(id));
  }

  @Operation(
      summary = "Renew a hold",
      description = "The new duration starts now, and may be shorter than the previous duration.")
  @ApiParams.HoldId
  @ApiResult("The hold was renewed.")
  @PutMapping(
      path = PATH + "/{id}",
      consumes = MediaType.APPLICATION_JSON_VALUE,
      produces = MediaType.APPLICATION_JSON_VALUE)
  HoldJson renewHold(@PathVariable String id, @RequestBody RenewRequest body) {
    return HoldJson.of(holds().renew(id, ttl(body.ttl())));
  }

  @Operation(
      summary = "Release a hold",
      description = "The next prune may remove the versions that were retained for the hold.")
  @ApiParams.HoldId
  @ApiResult("The hold was released.")
  @DeleteMapping(path = PATH + "/{id}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void releaseHold(@PathVariable String id) {
    holds().release(id);
  }

  private static Duration ttl(@Nullable String text) {
    if (text == null) {
      throw StoreErrors.malformed("ttl", "This field is required; for instance PT6H.");
    }
    return FieldValidation.duration("ttl", text, "PT6H");
  }

  @Schema(name = "Hold", description = "A hold: it keeps a revision readable for a limited time.")
  record HoldJson(
      @Doc("The id of the hold.")
          @Doc.Example("3f2a9c01d4e5b678")
          @Schema(pattern = "^[0-9a-f]{16}$")
          String id,
      @Doc("The revision that the hold keeps readable.") long revision,
      @Doc("The label of the hold; omitted if it has none.") @Doc.Example("nightly export")
          @Nullable String label,
      @Doc("The time when the hold was created.") @Doc.Example("2026-11-24T06:00:00Z")
          Instant createdAt,
      @Doc("The time when the hold expires.") @Doc.Example("2026-11-24T12:00:00Z")
          Instant expiresAt,
      @Doc(
              "The ranges that the hold keeps readable. Present only if other keys were already"
                  + " pruned at the held revision.")
          @Nullable List<BoundsJson> ranges) {
    static HoldJson of(Hold hold) {
      return new HoldJson(
          hold.id(),
          hold.revision().value(),
          hold.label(),
          hold.createdAt(),
          hold.expiresAt(),
          hold.exactKeys().equals(KeyRanges.ALL)
              ? null
              : hold.exactKeys().ranges().stream().map(BoundsJson::of).toList());
    }

    @Schema(name = "Holds", description = "The holds in force.")
    record Listing(@Doc("The holds, in the order of their revisions.") List<HoldJson> holds) {}
  }

  @Schema(name = "HoldRequest", description = "The revision to hold, and for how long.")
  record AddRequest(
      @Doc("The revision to hold. The default is the newest.") @Nullable Long revision,
      @Doc("The duration of the hold, in ISO 8601. A renewal extends it.")
          @Doc.Example("PT6H")
          @Doc.Required
          @Nullable String ttl,
      @Doc("A label for the hold.")
          @Doc.Example("nightly export")
          @Schema(maxLength = FieldValidation.MAX_LABEL_LENGTH)
          @Nullable String label) {
    @Nullable Revision revisionOrNull() {
      return revision == null ? null : FieldValidation.revision("revision", revision);
    }
  }

  @Schema(name = "HoldRenewal", description = "The new duration of a hold.")
  record RenewRequest(
      @Doc("The duration of the hold from now on, in ISO 8601.") @Doc.Example("PT6H") @Doc.Required
          @Nullable String ttl) {}
}
