package io.varve.web.auth;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.security.access.AccessChange;
import io.varve.web.json.BoundsJson;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

@Schema(
    description =
        "A line of the audit log. It records a call that requires the role"
            + " `operator` or `admin`, a change of a tag, or a call that was refused.")
record AuditLine(
    @Schema(
            description =
                "The kind of the line: `admin`, `refused`, or `access` for a change of the tokens"
                    + " and grants.",
            example = "refused",
            allowableValues = {"admin", "refused", "access"})
        String audit,
    @Schema(
            description = "The time when the response was ready.",
            example = "2026-11-24T12:00:00.123Z")
        Instant time,
    @Schema(description = "The caller; omitted for unauthenticated requests.", example = "billing")
        @Nullable String who,
    @Schema(description = "The address of the peer.", example = "10.0.0.7") @Nullable String from,
    @Schema(description = "The HTTP method.", example = "POST") @Nullable String method,
    @Schema(description = "The path as sent, without the query.", example = "/v1/admin/flush")
        @Nullable String path,
    @Schema(
            description =
                "The action that was refused, or `write`, `operate` or `administer` for a call"
                    + " that was allowed. Omitted if the call failed before it was authorized.",
            example = "administer")
        @Nullable String action,
    @Schema(
            description =
                "The first range that was refused; omitted if the refusal concerned all keys or"
                    + " none.")
        @Nullable BoundsJson keys,
    @Schema(description = "The revision in the headers of the response.", example = "913")
        @Nullable String revision,
    @Schema(description = "The HTTP status of the response.", example = "403")
        @Nullable Integer status,
    @Schema(description = "The code of the error.", example = "FORBIDDEN") @Nullable String code,
    @Schema(
            description = "The id of the trace, if there is one.",
            example = "4bf92f3577b34da6a3ce929d0e0e4736")
        @Nullable String traceId,
    @Schema(
            description =
                "The query parameters and the fields of the body of an administrative call; omitted"
                    + " if it has none.",
            example = "{\"keepVersions\":\"1\"}")
        @Nullable Map<String, String> parameters,
    @Schema(
            description =
                "The number of calls that this line summarizes. Present only if a"
                    + " caller or an address had more than 100 refusals or changes in a minute.",
            example = "4200")
        @Nullable Long count,
    @Schema(
            description =
                "Why the call was refused, or whether the entry was `loaded`, `added`, `changed` or"
                    + " `removed`.",
            example = "The JWT is for another audience.")
        @Nullable String reason,
    @Schema(description = "The token or grant of a line of the kind `access`.")
        CallerController.@Nullable EntryJson entry) {

  /** Returns the line for a change of the access settings. */
  static AuditLine of(AccessChange change, Instant time) {
    return new AuditLine(
        "access",
        time,
        "settings",
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        null,
        change.kind().name().toLowerCase(Locale.ROOT),
        CallerController.EntryJson.of(change.entry()));
  }

  AuditLine withCount(long refusals) {
    return new AuditLine(
        audit,
        time,
        who,
        from,
        method,
        path,
        action,
        keys,
        revision,
        status,
        code,
        traceId,
        parameters,
        refusals,
        reason,
        entry);
  }
}
