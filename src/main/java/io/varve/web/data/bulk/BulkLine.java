package io.varve.web.data.bulk;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.StoreErrors;
import io.varve.txn.ops.Operation;
import io.varve.web.data.TxnRequest;
import io.varve.web.data.TxnRequest.KeyJson;
import io.varve.web.data.TxnRequest.PutJson;
import io.varve.web.json.BudgetedJsonReader;
import io.varve.web.json.JsonErrorTranslator;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.Doc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.ObjectReader;

@Schema(
    description = "A line of a bulk load. Exactly one field must be set.",
    minProperties = 1,
    maxProperties = 1)
record BulkLine(
    @Doc("Write a key.") @Nullable PutJson put, @Doc("Delete a key.") @Nullable KeyJson delete) {
  private static final String LINE = "body";

  /** Parses the current line of {@code lines}. */
  static BulkLine read(LineReader lines, ObjectReader json, ByteBudget.Share share)
      throws IOException {
    BulkLine line;
    try {
      line = (BulkLine) parse(lines, json, share);
    } catch (JacksonException e) {
      if (hasSecondValue(lines.line(), json)) {
        throw StoreErrors.malformed(
            LINE,
            "There is more than one JSON value on this line. Write one per line. With curl, use"
                + " --data-binary, since -d removes the line ends of a file.");
      }
      throw JsonErrorTranslator.ofLine(e);
    }
    if (line == null) {
      throw StoreErrors.malformed(LINE, "This must be an object.");
    }
    return line;
  }

  /** Parses the current line as {@link BudgetedJsonReader#parse} does. */
  static @Nullable Object parse(LineReader lines, ObjectReader json, ByteBudget.Share share)
      throws IOException {
    LineReader.Line line = lines.line();
    return line.length() <= WorkPools.LARGE_BYTES
        ? json.<@Nullable Object>readValue(line.bytes(), line.offset(), line.length())
        : BudgetedJsonReader.parse(
            json,
            new ByteArrayInputStream(line.bytes(), line.offset(), line.length()),
            null,
            share,
            lines.maxBytes());
  }

  private static boolean hasSecondValue(LineReader.Line line, ObjectReader json) {
    try (JsonParser parser = json.createParser(line.bytes(), line.offset(), line.length())) {
      parser.nextToken();
      parser.skipChildren();
      return parser.nextToken() != null;
    } catch (JacksonException _) {
      return false;
    }
  }

  /** Returns the operation of this line. Throws MALFORMED_REQUEST. */
  Operation.KeyWrite toOperation(InstantSource clock) {
    TxnRequest.requireOne(LINE, "put and delete", put, delete);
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
