package io.varve.web.data;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.txn.ops.Operation;
import io.varve.web.http.QueryParameters;
import io.varve.web.json.Bytes;
import io.varve.web.openapi.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;

@Schema(name = "DeleteRange", description = "A delete of all keys in a range.")
public record DeleteRangeJson(
    @Doc.Example("sessions/") @JsonDeserialize(using = BoundReader.class) @Nullable Bytes prefix,
    @Doc.Example("sessions/10") @JsonDeserialize(using = BoundReader.class) @Nullable Bytes start,
    @Doc.Example("sessions/20") @JsonDeserialize(using = BoundReader.class) @Nullable Bytes end,
    @Doc("`true` deletes every key. Use it in place of the other bounds.") @Doc.Example("false")
        @Nullable Boolean all,
    @Doc("Counts all deleted keys, however many there are. This takes longer for a large range.")
        @Doc.Example("false")
        @Nullable Boolean countAll) {
  Operation.DeleteRange toOperation(String field) {
    return new Operation.DeleteRange(toRange(field), Boolean.TRUE.equals(countAll));
  }

  /** Returns the range of an operation that removes keys; errors name {@code field}. */
  KeyRange toRange(String field) {
    requireNotEmpty(field + ".prefix", prefix != null && prefix.isEmpty());
    requireNotEmpty(field + ".start", start != null && start.isEmpty());
    requireNotEmpty(field + ".end", end != null && end.isEmpty());
    KeyRange range = new RangeJson(prefix, start, end).toRange(field);
    return requireExplicit(field, range, Boolean.TRUE.equals(all));
  }

  /** Reads the operation from the query of a request. */
  public static Operation.DeleteRange toOperation(QueryParameters query) {
    for (String bound : List.of("prefix", "start", "end")) {
      requireNotEmpty(bound, "".equals(query.text(bound)));
    }
    KeyRange range = requireExplicit("prefix", query.range(), query.flag("all"));
    return new Operation.DeleteRange(range, query.flag("countAll"));
  }

  /*
   * Elsewhere an empty bound means no bound. Here it may be a variable that a client forgot to set,
   * and more would be deleted than was meant.
   */
  static void requireNotEmpty(String field, boolean isEmpty) {
    if (isEmpty) {
      throw StoreErrors.malformed(
          field, "This is empty. Leave it out for a range without this bound.");
    }
  }

  /** Reads a bound. Null is refused, because it may be a variable that a client forgot to set. */
  static final class BoundReader extends ValueDeserializer<Bytes> {
    private final Bytes.Reader bytes = new Bytes.Reader();

    @Override
    public Bytes deserialize(JsonParser json, DeserializationContext context) {
      return bytes.deserialize(json, context);
    }

    @Override
    public Object getNullValue(DeserializationContext context) {
      throw StoreErrors.malformed("", "This is null. Leave it out for a range without this bound.");
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) {
      return null;
    }
  }

  private static KeyRange requireExplicit(String field, KeyRange range, boolean all) {
    if (all != range.equals(KeyRange.ALL)) {
      throw StoreErrors.malformed(
          field,
          all
              ? "all selects every key; leave out prefix, start and end."
              : "Give prefix, start or end. To delete every key, set all to true.");
    }
    return range;
  }
}
