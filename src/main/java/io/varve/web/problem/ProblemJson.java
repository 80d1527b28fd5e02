package io.varve.web.problem;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.txn.conflict.Conflict;
import io.varve.web.http.HttpStatuses;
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
    @Schema(
            description = "The kind of problem as a URN, which cannot be fetched.",
            format = "uri",
            example = "urn:varve:problem:revision-pruned")
        String type,
    @Schema(
            description = "The title, which is the same for every problem with this code.",
            example = "Revision is pruned")
        String title,
    @Schema(description = "The HTTP status.", example = "410") int status,
    @Schema(
            description = "The stable code of the problem, for programs.",
            example = "REVISION_PRUNED")
        ErrorCode code,
    @Schema(
            description = "What happened and what to do, for humans.",
            example = "Revision 3 is pruned; the oldest that can be read is 905.")
        String detail,
    @Schema(
            description = "The path of the request.",
            format = "uri-reference",
            example = "/v1/kv/users/42")
        String instance,
    @Schema(description = "Whether the same request may succeed later.", example = "false")
        boolean retryable,
    @Schema(description = "The invalid header, parameter or field of the body.", example = "limit")
        @Nullable String field,
    @Schema(
            description = "The action that the caller may not perform.",
            allowableValues = {"read", "write", "operate", "administer", "observe"},
            example = "write")
        @Nullable String action,
    @Schema(description = "The path that accepts every key.", example = "/v1/kv-b64/{key}")
        @Nullable String useInstead,
    @Schema(description = "The revision that was read.", example = "913") @Nullable Long revision,
    @Schema(description = "The revision that was requested.", example = "3")
        @Nullable Long requested,
    @Schema(description = "The newest revision.", example = "913") @Nullable Long current,
    @Schema(description = "The oldest revision that can be read.", example = "905")
        @Nullable Long oldestRevision,
    @Schema(
            description = "The oldest time that can be read, if a time was requested.",
            format = "date-time",
            example = "2026-01-01T00:00:00Z")
        @Nullable String oldestTime,
    @Schema(
            description =
                "The last revision before the range that was lost in a crash or undone by"
                    + " a restore.",
            example = "905")
        @Nullable Long lostAbove,
    @Schema(
            description =
                "The last revision of the range that was lost in a crash or undone by a"
                    + " restore.",
            example = "913")
        @Nullable Long lostUpTo,
    @Schema(description = "The key that the problem concerns, for humans.", example = "users/42")
        @Nullable String key,
    @Schema(
            description = "The revision of the current entry; omitted if there is none.",
            example = "913")
        @Nullable Long currentRevision,
    @Schema(
            description = "The id of the open store; only for a restore.",
            example = "3f2a9c01d4e5b678")
        @Nullable String currentStoreId,
    @Schema(description = "The limit that was reached.", example = "4096") @Nullable Long limit,
    @Schema(description = "The actual number or size.", example = "5000") @Nullable Long actual,
    @Schema(
            description = "The free space on the disk of the store, in bytes.",
            example = "734003200")
        @Nullable Long freeBytes,
    @Schema(
            description =
                "The size of the data that is still to be written to the disk of the"
                    + " store, in bytes.",
            example = "52428800")
        @Nullable Long pendingBytes,
    @Schema(description = "The number of files at level 0 of the storage engine.", example = "256")
        @Nullable Long level0Files,
    @Schema(
            description = "The number of bytes that the storage engine has to compact.",
            example = "68719476736")
        @Nullable Long compactionBytes,
    @Schema(
            description = "How long the transaction could stay open, in milliseconds.",
            example = "10000")
        @Nullable Long timeoutMs,
    @Schema(description = "The state in which the transaction has ended.", example = "COMMITTED")
        @Nullable String state,
    @Schema(description = "The number of the invalid line in a bulk load.", example = "25001")
        @Nullable Long line,
    @Schema(description = "The number of idempotency records.", example = "5000000")
        @Nullable Long idempotencyRecords,
    @Schema(description = "The size of the idempotency records, in bytes.", example = "1073741824")
        @Nullable Long idempotencyBytes,
    @Schema(
            description = "How long to wait before the next attempt, in milliseconds.",
            example = "1000")
        @Nullable Long retryAfterMs,
    // For client libraries; see docs/reference/client-protocol.md.
    @Schema(hidden = true) @Nullable Long storeAgeMs,
    @Schema(description = "The job that is running.", example = "flush") @Nullable String job,
    @Schema(description = "The mirror that owns the range.", example = "settings")
        @Nullable String mirror,
    @Schema(description = "The checkpoint that is corrupt.", example = "20261124T104500Z-r913")
        @Nullable String checkpoint,
    @Schema(description = "The writes that conflict with the transaction.")
        @Nullable List<ConflictJson> conflicts,
    @Schema(description = "How many times the server ran the request.", example = "16")
        @Nullable Integer attempts,
    @Schema(
            description =
                "`unknown` if the write may or may not be stored. Read the key before you"
                    + " retry the write.",
            allowableValues = "unknown",
            example = "unknown")
        @Nullable String outcome,
    @Schema(description = "The operation of the store that failed.", example = "append to the log")
        @Nullable String operation,
    @Schema(
            description =
                "The trace id with which you can find the failure in the log of the server.",
            example = "9b1c5e7f20a4d386")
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
      StoreException problem,
      String instance,
      @Nullable Long line,
      @Nullable String traceId,
      boolean mayObserve) {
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
    facts.put("line", line);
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
