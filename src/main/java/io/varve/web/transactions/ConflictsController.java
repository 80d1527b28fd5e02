package io.varve.web.transactions;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.model.KeyRange;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.conflict.HotKeys.Frequent;
import io.varve.web.auth.Requires;
import io.varve.web.json.Bytes;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import java.util.List;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Reports the keys that most transactions conflict on. */
@RestController
@Requires(Requires.Permission.PER_OPERATION)
@Tag(name = "Transactions")
final class ConflictsController {
  private static final int DEFAULT_KEYS = 10;
  private static final int MAX_KEYS = 256;

  private final MvccTransactionManager transactions;

  ConflictsController(MvccTransactionManager transactions) {
    this.transactions = transactions;
  }

  @Operation(
      summary = "List the keys with the most conflicts",
      description =
          "Covers the last five to ten minutes and includes retries by the server. Lists only keys"
              + " that the caller may read.")
  @Parameter(
      name = "limit",
      description = "The maximum number of keys.",
      schema = @Schema(type = "integer", format = "int32", minimum = "1", maximum = "256"),
      example = "10")
  @ApiResponse(responseCode = "200", description = "The keys.")
  @GetMapping(path = "/v1/conflicts/top", produces = MediaType.APPLICATION_JSON_VALUE)
  TopConflicts getTopConflicts(ApiRequest request) {
    int limit = request.query().count("limit", DEFAULT_KEYS, MAX_KEYS);
    Caller caller = request.caller();
    caller.requireSome(Action.READ);
    return new TopConflicts(
        transactions
            .hotKeys()
            .top(limit, key -> caller.principal().allows(Action.READ, KeyRange.single(key)))
            .stream()
            .map(ConflictingKey::of)
            .toList());
  }

  @Schema(description = "The keys with the most conflicts.")
  record TopConflicts(
      @Schema(description = "The keys, ordered by their number of conflicts, highest first.")
          List<ConflictingKey> keys) {}

  @Schema(description = "A key and its conflicts.")
  record ConflictingKey(
      @Schema(description = "The key.", example = "stock") Bytes key,
      @Schema(
              description =
                  "The number of conflicts. It may be too high by up to `atMostTooMany` if very"
                      + " many keys conflict.",
              example = "42")
          long conflicts,
      @Schema(
              description =
                  "The number of these conflicts in which a transaction had scanned a range that"
                      + " contains the key.",
              example = "0")
          long inScans,
      @Schema(description = "The maximum by which `conflicts` may be too high.", example = "0")
          long atMostTooMany) {
    static ConflictingKey of(Frequent frequent) {
      return new ConflictingKey(
          Bytes.of(frequent.key()),
          frequent.conflicts(),
          frequent.inScans(),
          frequent.atMostTooMany());
    }
  }
}
