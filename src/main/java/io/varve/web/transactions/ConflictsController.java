package io.varve.web.transactions;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.KeyRange;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.conflict.HotKeys.Frequent;
import io.varve.web.auth.DataApi;
import io.varve.web.http.GetJson;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import java.util.List;

/** Reports the keys that most transactions conflict on. */
@DataApi("Transactions")
record ConflictsController(MvccTransactionManager transactions) {
  private static final int DEFAULT_KEYS = 10;
  private static final int MAX_KEYS = 256;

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
  @ApiResult("The keys.")
  @GetJson("/v1/conflicts/top")
  TopConflicts getTopConflicts(ApiCall call) {
    int limit = call.query().count("limit", DEFAULT_KEYS, MAX_KEYS);
    Caller caller = call.caller();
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
      @Doc("The keys, ordered by their number of conflicts, highest first.")
          List<ConflictingKey> keys) {}

  @Schema(description = "A key and its conflicts.")
  record ConflictingKey(
      @Doc.Example("stock") Bytes key,
      @Doc(
              "The number of conflicts. It may be too high by up to `atMostTooMany` if very many"
                  + " keys conflict.")
          @Doc.Example("42")
          long conflicts,
      @Doc(
              "The number of these conflicts in which a transaction had scanned a range that"
                  + " contains the key.")
          @Doc.Example("0")
          long inScans,
      @Doc("The maximum by which `conflicts` may be too high.") @Doc.Example("0")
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
