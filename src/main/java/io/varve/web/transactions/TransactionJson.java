package io.varve.web.transactions;

import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Key;
import io.varve.txn.TransactionState;
import io.varve.txn.interactive.CommittedTransaction;
import io.varve.txn.interactive.TransactionStatus;
import io.varve.txn.options.Isolation;
import io.varve.web.data.GeneratedKeyJson;
import io.varve.web.data.ResultJson;
import io.varve.web.data.write.RevisionPlaceholder;
import io.varve.web.openapi.Doc;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonSerialize;

@Schema(name = "Transaction", description = "An interactive transaction.")
record TransactionJson(
    @Doc("The id of the transaction.")
        @Doc.Example("0b6d1c5e7f20a4d3863f2a9c01d4e5b6")
        @Schema(pattern = "^[0-9a-f]{32}$")
        String id,
    @Doc("The state of the transaction.") @Doc.Example("ACTIVE") State state,
    @Doc("The isolation level; omitted once the transaction has ended.")
        @Doc.Example("SERIALIZABLE")
        @Nullable Isolation isolation,
    @Doc("Whether the transaction only reads; omitted once it has ended.") @Doc.Example("false")
        @Nullable Boolean readOnly,
    @Doc("The revision that the transaction reads; omitted once the transaction has ended.")
        @Doc.Example("905")
        @Nullable Long snapshotRevision,
    @Doc("The time when the transaction is rolled back; omitted once it has ended.")
        @Doc.Example("2026-11-24T12:00:10Z")
        @Nullable Instant expiresAt,
    @Doc("The label of the transaction; omitted if it has none or has ended.")
        @Nullable String label,
    @Doc(
            "The revision of the commit, or the revision that was read if nothing was written;"
                + " omitted unless the transaction is committed.")
        @JsonSerialize(using = RevisionPlaceholder.Writer.class)
        @Nullable Long revision,
    @Doc(
            "The newest revision that survived a power failure at the time of the commit; omitted"
                + " unless the transaction is committed.")
        @JsonSerialize(using = RevisionPlaceholder.Writer.class)
        @Nullable Long durableRevision,
    @ArraySchema(
            arraySchema =
                @Schema(
                    description =
                        "The keys that the commit generated, in the order of their puts. Present"
                            + " only in the response to a commit that generated keys."),
            schema =
                @Schema(implementation = String.class, example = "log/0000000000000913-000000"))
        @Nullable List<GeneratedKeyJson> generatedKeys,
    @Doc(
            "The results, one per operation. Present only in the response to a request that begins"
                + " a transaction with `operations`.")
        @Nullable List<ResultJson> results) {
  /** The state of a transaction. */
  enum State {
    /** The transaction is open and accepts calls. */
    ACTIVE,
    /** The transaction is committed. */
    COMMITTED,
    /** The commit was refused because of a conflict. */
    CONFLICTED,
    /** The transaction was rolled back. */
    ROLLED_BACK,
    /** The transaction was open for longer than its timeout. */
    EXPIRED;

    private static State of(TransactionState state) {
      return switch (state) {
        case ACTIVE, COMMITTING -> ACTIVE;
        case COMMITTED -> COMMITTED;
        case CONFLICTED -> CONFLICTED;
        case ROLLED_BACK -> ROLLED_BACK;
        case EXPIRED -> EXPIRED;
      };
    }
  }

  static TransactionJson of(TransactionStatus status, @Nullable List<ResultJson> results) {
    TransactionStatus.Lease lease = status.lease();
    CommittedTransaction commit = status.commit();
    if (commit != null) {
      return committed(commit.id(), commit.revision().value(), commit.durable().value(), List.of());
    }
    if (lease == null) {
      return ended(status.id(), State.of(status.state()));
    }
    return new TransactionJson(
        status.id(),
        State.of(status.state()),
        lease.isolation(),
        lease.isolation() == Isolation.READ_ONLY,
        lease.snapshot().value(),
        lease.expiresAt(),
        lease.label(),
        null,
        null,
        null,
        results);
  }

  static TransactionJson committed(
      String id, long revision, long durableRevision, List<Key> generatedKeys) {
    List<GeneratedKeyJson> keys =
        generatedKeys.isEmpty() ? null : GeneratedKeyJson.of(generatedKeys);
    return new TransactionJson(
        id, State.COMMITTED, null, null, null, null, null, revision, durableRevision, keys, null);
  }

  static TransactionJson ended(String id, State state) {
    return new TransactionJson(id, state, null, null, null, null, null, null, null, null, null);
  }
}
