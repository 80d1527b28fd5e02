package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.store.StoreManager;
import io.varve.web.auth.Requires;
import io.varve.web.data.write.StoredResponse;
import io.varve.web.http.FieldValidation;
import io.varve.web.http.PostJson;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Makes room in a full table of idempotency records. */
@RestController
@Requires(Requires.Permission.ADMINISTER)
@Tag(name = "Admin")
record IdempotencyKeysController(StoreManager stores, WorkPools pools) {

  @Schema(description = "Which idempotency keys the server forgets.")
  record DropRequest(
      @Doc("The age above which a key is dropped, as an ISO 8601 duration.")
          @Doc.Example("PT1H")
          @Doc.Required
          @Nullable String olderThan) {}

  @Schema(description = "The result of dropping idempotency keys.")
  record DropResponse(
      @Doc("The number of records that were dropped.") @Doc.Example("4200000") long dropped,
      @Doc("What clients must know.") @Doc.Example("A retry runs again.") String warning) {}

  @Operation(
      summary = "Drop old idempotency keys",
      description =
          "Removes the stored responses to requests with an `Idempotency-Key` that are older than"
              + " `olderThan`. A later retry of such a request runs again. The records of call ids"
              + " and the outcomes of transactions stay. In a cluster, each other node follows"
              + " after its next flush.")
  @ApiResult("The records are dropped.")
  @PostJson("/v1/admin/idempotency-keys/drop")
  DropResponse dropIdempotencyKeys(@RequestBody DropRequest body) {
    Duration age =
        FieldValidation.duration(
            "olderThan", Objects.requireNonNullElse(body.olderThan(), ""), "PT1H");
    return new DropResponse(
        pools.job(() -> stores.transactions().dropIdempotencyRecords(age, StoredResponse::isOfKey)),
        "If a client retries a request whose key was dropped, the request runs again.");
  }
}
