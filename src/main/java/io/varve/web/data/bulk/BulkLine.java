package io.varve.web.data.bulk;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.StoreErrors;
import io.varve.txn.ops.Operation;
import io.varve.web.data.TxnRequest;
import io.varve.web.data.TxnRequest.KeyJson;
import io.varve.web.data.TxnRequest.PutJson;
import io.varve.web.openapi.Doc;
import java.time.InstantSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

@Schema(
    description = "A line of a bulk load. Exactly one field must be set.",
    minProperties = 1,
    maxProperties = 1)
record BulkLine(
    @Doc("Write a key.") @Nullable PutJson put, @Doc("Delete a key.") @Nullable KeyJson delete) {
  /** Returns the operation of this line. Throws MALFORMED_REQUEST. */
  Operation.KeyWrite toOperation(InstantSource clock) {
    TxnRequest.requireOne("body", "put and delete", put, delete);
    if (delete != null) {
      return new Operation.Delete(TxnRequest.keyOf("delete", delete.key()));
    }
    if (Objects.requireNonNull(put).toOperation("put", clock) instanceof Operation.Put operation) {
      return operation;
    }
    throw StoreErrors.malformed(
        "put.key", "A bulk load cannot generate keys from the revision. Use /v1/batch.");
  }
}
