package io.varve.web.problem;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.txn.conflict.Conflict;
import io.varve.web.http.HttpStatuses;
import io.varve.web.openapi.Doc;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;

/**
 * The body of an error. The members after {@code retryable} come from {@link
 * StoreException#context}, by name. A context entry without a matching component is not sent.
 */
@Schema(
    name = "Problem",
    description =
        "An error in the form of RFC 9457. The members after `retryable` depend on the code."
            + " Clients must ignore members that they do not know.")
@JsonPropertyOrder({
  "type",
  "title",
  "status",
  "code",
  "detail",
  "instance",
  "retryable",
  "conflicts"
})
public record ProblemJson(
    @Doc("The kind of problem as a URN, which cannot be fetched.")
        @Doc.Example("urn:varve:problem:revision-pruned")
        @Schema(format = "uri")
        String type,
    @Doc("The title, which is the same for every problem with this code.")
        @Doc.Example("Revision is pruned")
        String title,
    @Doc("The HTTP status.") @Doc.Example("410") int status,
    @Doc("The stable code of the problem, for programs.") @Doc.Example("REVISION_PRUNED")
        ErrorCode code,
    @Doc("What happened and what to do, for humans.")
        @Doc.Example("Revision 3 is pruned; the oldest that can be read is 905.")
        String detail,
    @Doc("The path of the request.")
        @Doc.Example("/v1/kv/users/42")
        @Schema(format = "uri-reference")
        String instance,
    @Doc("Whether the same request may succeed later.") @Doc.Example("false") boolean retryable,
    @Doc("The invalid header, parameter or field of the body.") @Doc.Example("limit")
        @Nullable String field,
    @Doc("The action that the caller may not perform.")
        @Doc.Example("write")
        @Schema(allowableValues = {"read", "write", "operate", "administer", "observe"})
        @Nullable String action,
    @Doc("The path that accepts every key.") @Doc.Example("/v1/kv-b64/{key}")
        @Nullable String useInstead,
    @Doc("The revision that was read.") @Nullable Long revision,
    @Doc("The revision that was requested.") @Doc.Example("3") @Nullable Long requested,
    @Doc("The newest revision.") @Nullable Long current,
    @Doc("The oldest revision that can be read.") @Doc.Example("905") @Nullable Long oldestRevision,
    @Doc("The oldest time that can be read, if a time was requested.")
        @Doc.Example("2026-01-01T00:00:00Z")
        @Schema(format = "date-time")
        @Nullable String oldestTime,
    @Doc("The last revision before the range that was lost in a crash or undone by a restore.")
        @Doc.Example("905")
        @Nullable Long lostAbove,
    @Doc("The last revision of the range that was lost in a crash or undone by a restore.")
        @Nullable Long lostUpTo,
    @Doc("The key that the problem concerns, for humans.") @Nullable String key,
    @Doc("The revision of the current entry; omitted if there is none.")
        @Nullable Long currentRevision,
    @Doc("The id of the open store; only for a restore.") @Doc.Example("3f2a9c01d4e5b678")
        @Nullable String currentStoreId,
    @Doc("The limit that was reached.") @Doc.Example("4096") @Nullable Long limit,
    @Doc("The actual number or size.") @Doc.Example("5000") @Nullable Long actual,
    @Doc("The free space on the disk of the store, in bytes.") @Doc.Example("734003200")
        @Nullable Long freeBytes,
    @Doc("The size of the data that is still to be written to the disk of the store, in bytes.")
        @Doc.Example("52428800")
        @Nullable Long pendingBytes,
    @Doc("The number of files at level 0 of the storage engine.") @Doc.Example("256")
        @Nullable Long level0Files,
    @Doc("The number of bytes that the storage engine has to compact.") @Doc.Example("68719476736")
        @Nullable Long compactionBytes,
    @Doc("How long the transaction could stay open, in milliseconds.") @Doc.Example("10000")
        @Nullable Long timeoutMs,
    @Doc("The state in which the transaction has ended.") @Doc.Example("COMMITTED")
        @Nullable String state,
    @Doc("The number of the invalid line or binary entry in a bulk load.") @Doc.Example("25001")
        @Nullable Long line,
    @Doc("The number of bytes before the invalid binary entry in a bulk load.")
        @Doc.Example("3650000")
        @Nullable Long offset,
    @Doc("The number of idempotency records.") @Doc.Example("5000000")
        @Nullable Long idempotencyRecords,
    @Doc("The size of the idempotency records, in bytes.") @Doc.Example("1073741824")
        @Nullable Long idempotencyBytes,
    @Doc("How long to wait before the next attempt, in milliseconds.") @Doc.Example("1000")
        @Nullable Long retryAfterMs,
    // For client libraries; see docs/reference/client-protocol.md.
    @Schema(hidden = true) @Nullable Long storeAgeMs,
    @Doc("The job that is running.") @Doc.Example("flush") @Nullable String job,
    @Doc("The mirror that owns the range.") @Doc.Example("settings") @Nullable String mirror,
    @Doc("The checkpoint that is corrupt.") @Doc.Example("20261124T104500Z-r913")
        @Nullable String checkpoint,
    @Doc("The writes that conflict with the transaction.") @Nullable List<ConflictJson> conflicts,
    @Doc("How many times the server ran the request.") @Doc.Example("16")
        @Nullable Integer attempts,
    @Doc(
            "`unknown` if the write may or may not be stored. Read the key before you retry the"
                + " write.")
        @Doc.Example("unknown")
        @Schema(allowableValues = "unknown")
        @Nullable String outcome,
    @Doc("The operation of the store that failed.") @Doc.Example("append to the log")
        @Nullable String operation,
    @Doc("The trace id with which you can find the failure in the log of the server.")
        @Doc.Example("9b1c5e7f20a4d386")
        @Nullable String traceId) {
  private static final List<RecordComponent> MEMBERS =
      List.of(ProblemJson.class.getRecordComponents());
  private static final Constructor<ProblemJson> CONSTRUCTOR =
      BeanUtils.getResolvableConstructor(ProblemJson.class);

  /** The members of a 503 or 507 that describe the whole store, as the status does. */
  private static final Set<String> FIGURES_OF_THE_STORE =
      Set.of(
          "limit",
          "actual",
          "freeBytes",
          "pendingBytes",
          "level0Files",
          "compactionBytes",
          "idempotencyRecords",
          "idempotencyBytes");

  public ProblemJson {
    // A retry could apply a write with an unknown outcome twice, and revives no ended transaction.
    retryable = retryable && outcome == null && state == null;
  }

  /** Creates the body; {@code mayObserve} tells whether the caller may read the status. */
  static ProblemJson of(
      StoreException problem, String instance, @Nullable String traceId, boolean mayObserve) {
    ErrorCode code = problem.code();
    Map<String, @Nullable Object> facts = new HashMap<>(problem.context());
    if (!mayObserve && HttpStatuses.of(code).is5xxServerError()) {
      facts.keySet().removeAll(FIGURES_OF_THE_STORE);
    }
    facts.put(
        "type", "urn:varve:problem:" + code.name().toLowerCase(Locale.ROOT).replace('_', '-'));
    facts.put("title", code.title());
    facts.put("status", HttpStatuses.of(code).value());
    facts.put("code", code);
    facts.put(
        "detail",
        mayObserve && code == ErrorCode.DISK_FULL ? problem.getMessage() : problem.detail());
    facts.put("instance", instance);
    facts.put("retryable", code.retryable());
    facts.put("traceId", traceId);
    if (facts.get("conflicts") instanceof List<?> all) {
      facts.put(
          "conflicts",
          all.stream().map(c -> c instanceof Conflict it ? ConflictJson.of(it) : c).toList());
    }
    Object[] members = new Object[MEMBERS.size()];
    for (int i = 0; i < members.length; i++) {
      Object fact = facts.get(MEMBERS.get(i).getName());
      if (fact != null && ClassUtils.isAssignableValue(MEMBERS.get(i).getType(), fact)) {
        members[i] = fact;
      }
    }
    return BeanUtils.instantiateClass(CONSTRUCTOR, members);
  }
}
