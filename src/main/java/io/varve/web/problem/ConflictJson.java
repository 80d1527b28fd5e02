package io.varve.web.problem;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.txn.conflict.Conflict;
import io.varve.web.json.Bytes;
import org.jspecify.annotations.Nullable;

@Schema(name = "Conflict", description = "The reason why a transaction was refused.")
record ConflictJson(
    @Schema(
            description = "The key that both transactions concern; omitted for `TOO_OLD`.",
            example = "users/42")
        @Nullable Bytes key,
    @Schema(
            description =
                "`WRITE_WRITE`: another transaction wrote the same key. `READ_WRITE`:"
                    + " another transaction wrote a key that this transaction had read."
                    + " `RANGE`: another transaction wrote a key in a range that this"
                    + " transaction had scanned. `TOO_OLD`: this transaction is too old to be"
                    + " checked for conflicts. `EXPIRED`: a key that this transaction had read"
                    + " expired before the commit.",
            example = "READ_WRITE",
            allowableValues = {"WRITE_WRITE", "READ_WRITE", "RANGE", "TOO_OLD", "EXPIRED"})
        String kind,
    @Schema(description = "The revision that this transaction read.", example = "905")
        long snapshotRevision,
    @Schema(
            description =
                "The revision of the other transaction; for `TOO_OLD`, the oldest revision that can"
                    + " be checked; for `EXPIRED`, the revision that wrote the key.",
            example = "913")
        long conflictRevision,
    @Schema(
            description = "The id of the other transaction, if it has one.",
            example = "3f2a9c01d4e5b678")
        @Nullable String transactionId,
    @Schema(description = "The label of the other transaction, if it has one.", example = "billing")
        @Nullable String label) {
  static ConflictJson of(Conflict conflict) {
    return new ConflictJson(
        conflict.key() == null ? null : Bytes.of(conflict.key()),
        conflict.kind().name(),
        conflict.snapshotRevision().value(),
        conflict.conflictRevision().value(),
        conflict.transactionId(),
        conflict.label());
  }
}
