package io.varve.web.data;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.txn.ops.OperationResult;
import io.varve.web.data.TxnRequest.OperationJson;
import io.varve.web.data.write.RevisionPlaceholder;
import io.varve.web.openapi.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.annotation.JsonSerialize;

@Schema(
    name = "Result",
    description = "The result of one operation, in the field with the name of the operation.",
    minProperties = 1,
    maxProperties = 1)
public record ResultJson(
    @Doc("The result of a get.") @Nullable GetResult get,
    @Doc("The result of a put.") @Nullable PutResult put,
    @Doc("The result of a delete.") @Nullable DeleteResult delete,
    @Doc("The result of a scan.") @Nullable ScanResult scan,
    @Doc("The result of an add.") @Nullable AddResult add,
    @Doc("The result of an increment.") @Nullable PutResult increment,
    @Doc("The result of a count.") @Nullable CountResult count,
    @Doc("The result of a pop.") @Nullable PopResult pop,
    @Doc("The result of a range delete.") @Nullable DeleteRangeResult deleteRange,
    @Doc("The result of a touch.") @Nullable TouchResult touch,
    @Doc("The result of an enqueue.") StepJson.@Nullable Enqueued enqueue,
    @Doc("The result of an acknowledgment.") StepJson.@Nullable Done acknowledge,
    @Doc("The result of a fence.") StepJson.@Nullable Done fence) {
  /** The revision of writes that are not committed yet. */
  public static final long BUFFERED = 0;

  /**
   * Returns the results of operations that have run. Each result is created as it is written.
   *
   * @param revision the revision of their commit, {@link RevisionPlaceholder#VALUE} or {@link
   *     #BUFFERED}
   */
  public static List<ResultJson> of(
      List<@Nullable OperationJson> operations, List<OperationResult> executed, long revision) {
    return SequentialList.<@Nullable OperationJson, ResultJson>map(
        operations, (operation, index) -> of(operation, executed.get(index), revision));
  }

  private static ResultJson of(
      @Nullable OperationJson operation, OperationResult result, long revision) {
    return switch (result) {
      case OperationResult.Got got ->
          of(
              new GetResult(
                  got.entry() == null ? null : EntryJson.of(got.entry(), revision, false)));
      case OperationResult.Written _, OperationResult.Incremented _ ->
          of(
              revision == BUFFERED ? PutResult.BUFFERED : new PutResult(revision, null, null),
              result instanceof OperationResult.Incremented);
      case OperationResult.Appended appended ->
          of(
              revision == BUFFERED
                  ? PutResult.BUFFERED
                  : new PutResult(revision, null, new GeneratedKeyJson(appended.pending())));
      case OperationResult.Deleted deleted -> of(new DeleteResult(deleted.existed()));
      case OperationResult.Scanned scanned -> {
        boolean keysOnly =
            operation != null
                && operation.scan() != null
                && Boolean.TRUE.equals(operation.scan().keysOnly());
        List<EntryJson> entries = EntryJson.allOf(scanned.entries(), revision, keysOnly);
        yield of(new ScanResult(entries, scanned.more() ? true : null));
      }
      case OperationResult.Added added -> of(AddResult.of(added.sum()));
      case OperationResult.Counted counted -> of(new CountResult(counted.keys()));
      case OperationResult.Touched touched -> of(new TouchResult(touched.existed()));
      case OperationResult.RangeDeleted deleted ->
          of(new DeleteRangeResult(deleted.keys(), deleted.more() ? true : null));
      case OperationResult.Popped popped -> of(PopResult.of(popped, revision));
      case OperationResult.Enqueued added -> of(new StepJson.Enqueued(added.id().toString()));
      case OperationResult.Coordinated step ->
          of(new StepJson.Done(step.found()), operation != null && operation.fence() != null);
      case OperationResult.Reverted _ ->
          throw new IllegalArgumentException("A revert is never part of a list of operations.");
    };
  }

  /** Puts a result into the field of its type. */
  private static ResultJson of(Record result) {
    return of(result, false);
  }

  /** Two types have two fields; {@code isSecond} selects the later one. */
  private static ResultJson of(Record result, boolean isSecond) {
    return new ResultJson(
        result instanceof GetResult it ? it : null,
        !isSecond && result instanceof PutResult it ? it : null,
        result instanceof DeleteResult it ? it : null,
        result instanceof ScanResult it ? it : null,
        result instanceof AddResult it ? it : null,
        isSecond && result instanceof PutResult it ? it : null,
        result instanceof CountResult it ? it : null,
        result instanceof PopResult it ? it : null,
        result instanceof DeleteRangeResult it ? it : null,
        result instanceof TouchResult it ? it : null,
        result instanceof StepJson.Enqueued it ? it : null,
        !isSecond && result instanceof StepJson.Done it ? it : null,
        isSecond && result instanceof StepJson.Done it ? it : null);
  }

  @JsonInclude(JsonInclude.Include.ALWAYS)
  @Schema(description = "The result of a get.")
  record GetResult(
      @Doc("The entry, or null if the key does not exist.") @Nullable EntryJson entry) {}

  @Schema(
      description = "The result of a put or an increment. It has either `revision` or `buffered`.")
  record PutResult(
      @JsonSerialize(using = RevisionPlaceholder.Writer.class) @Nullable Long revision,
      @Doc("True if the write is buffered until the commit.") @Nullable Boolean buffered,
      @Doc("The key, if it was generated from the revision; otherwise omitted.")
          @Doc.Example("log/0000000000000913-000000")
          @Schema(implementation = String.class)
          @Nullable GeneratedKeyJson key) {
    static final PutResult BUFFERED = new PutResult(null, true, null);
  }

  @Schema(description = "The result of a touch.")
  record TouchResult(@Doc("Whether the key existed.") boolean touched) {}

  @Schema(description = "The result of a delete.")
  record DeleteResult(@Doc("Whether the key existed.") boolean deleted) {}

  @Schema(description = "The result of a scan.")
  record ScanResult(
      @Doc("The entries, in the order of the scan.") List<EntryJson> entries,
      @Nullable Boolean more) {}

  @Schema(description = "The result of an add.")
  record AddResult(
      @Doc("The new value.") @Doc.Example("5") long value,
      @Doc("The new value as text, for clients whose numbers are not exact beyond 2^53 - 1.")
          @Doc.Example("5")
          String text) {
    static AddResult of(long sum) {
      return new AddResult(sum, Long.toString(sum));
    }
  }

  @Schema(description = "The result of a count.")
  record CountResult(@Doc("The number of keys.") @Doc.Example("12") long keys) {}

  @Schema(description = "The result of a range delete.")
  record DeleteRangeResult(
      @Doc("The number of deleted keys that were counted. See `more`.") @Doc.Example("12")
          long keys,
      @Doc("True if more keys were deleted than counted; otherwise omitted.")
          @Nullable Boolean more) {}

  @Schema(description = "The result of a pop.")
  record PopResult(
      @Doc("The removed entries, in the order of keys.") List<EntryJson> entries,
      @Nullable Boolean more) {
    static PopResult of(OperationResult.Popped popped, long revision) {
      return new PopResult(
          EntryJson.allOf(popped.entries(), revision, false), popped.more() ? true : null);
    }
  }
}
