package io.varve.web.data.write;

import io.varve.model.Key;
import io.varve.txn.Executed;
import io.varve.web.json.BudgetedJsonWriter;
import java.util.List;
import tools.jackson.databind.ObjectWriter;

/**
 * A response to a write.
 *
 * @param status the HTTP status
 * @param hasEtag whether its revision is the ETag of an entry
 * @param body the body, which is written as JSON
 * @param results the number of results of operations in the body
 */
public record WriteResponse(int status, boolean hasEtag, Object body, int results) {
  /** Returns a response with status 200 and without an ETag. */
  public static WriteResponse ok(Object body) {
    return new WriteResponse(200, false, body, 0);
  }

  /** Returns the body, with the revision and the generated keys of a write that has committed. */
  BudgetedJsonWriter.Content json(ObjectWriter writer, Executed<?> done) {
    List<Key> keys = done.generatedKeys();
    long revision = done.revision().value();
    return out ->
        writer.writeValue(
            keys.isEmpty() ? out : new RevisionPlaceholder.FillingStream(out, revision, keys),
            body);
  }
}
