package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.store.StoreManager;
import io.varve.web.auth.Requires;
import io.varve.web.data.write.StoredResponse;
import io.varve.web.http.FieldValidation;
import io.varve.web.limits.WorkPools;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Makes room in a full table of idempotency records. */
@RestController
@Requires(Requires.Permission.ADMINISTER)
@Tag(name = "Admin")
final class IdempotencyKeysController {
  private final StoreManager stores;
  private final WorkPools pools;

  IdempotencyKeysController(StoreManager stores, WorkPools pools) {
    this.stores = stores;
    this.pools = pools;
  }

  @Schema(description = "Which idempotency keys the server forgets.")
  record DropRequest(
      @Schema(
              description = "The age above which a key is dropped, as an ISO 8601 duration.",
              example = "PT1H",
              requiredMode = Schema.RequiredMode.REQUIRED)
          @Nullable String olderThan) {}

  @Schema(description = "The result of dropping idempotency keys.")
  record DropResponse(
      @Schema(description = "The number of records that were dropped.", example = "4200000")
          long dropped,
      @Schema(description = "What clients must know.", example = "A retry runs again.")
          String warning) {}

  @Operation(
      summary = "Drop old idempotency keys",
      description =
          "Removes the stored responses to requests with an `Idempotency-Key` that are older than"
              + " `olderThan`. A later retry of such a request runs again. The records of call ids"
              + " and the outcomes of transactions stay. In a cluster, each other node follows"
              + " after its next flush.")
  @ApiResponse(responseCode = "200", description = "The records are dropped.")
  @PostMapping(
      path = "/v1/admin/idempotency-keys/drop",
      consumes = MediaType.APPLICATION_JSON_VALUE,
      produces = MediaType.APPLICATION_JSON_VALUE)
  DropResponse dropIdempotencyKeys(@RequestBody DropRequest body) {
    Duration age =
        FieldValidation.duration(
            "olderThan", Objects.requireNonNullElse(body.olderThan(), ""), "PT1H");
    return new DropResponse(
        pools.job(() -> stores.transactions().dropIdempotencyRecords(age, StoredResponse::isOfKey)),
        "If a client retries a request whose key was dropped, the request runs again.");
  }
}
