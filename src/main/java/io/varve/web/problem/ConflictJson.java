package io.varve.web.problem;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.txn.conflict.Conflict;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.Doc;
import org.jspecify.annotations.Nullable;

@Schema(name = "Conflict", description = "The reason why a transaction was refused.")
record ConflictJson(
    @Doc("The key that both transactions concern; omitted for `TOO_OLD`.") @Nullable Bytes key,
    @Doc(
            "`WRITE_WRITE`: another transaction wrote the same key. `READ_WRITE`: another"
                + " transaction wrote a key that this transaction had read. `RANGE`: another"
                + " transaction wrote a key in a range that this transaction had scanned."
                + " `TOO_OLD`: this transaction is too old to be checked for conflicts. `EXPIRED`:"
                + " a key that this transaction had read expired before the commit.")
        @Doc.Example("READ_WRITE")
        @Schema(allowableValues = {"WRITE_WRITE", "READ_WRITE", "RANGE", "TOO_OLD", "EXPIRED"})
        String kind,
    @Doc("The revision that this transaction read.") @Doc.Example("905") long snapshotRevision,
    @Doc(
            "The revision of the other transaction; for `TOO_OLD`, the oldest revision that can be"
                + " checked; for `EXPIRED`, the revision that wrote the key.")
        long conflictRevision,
    @Doc("The id of the other transaction, if it has one.") @Doc.Example("3f2a9c01d4e5b678")
        @Nullable String transactionId,
    @Doc("The label of the other transaction, if it has one.") @Nullable String label) {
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
