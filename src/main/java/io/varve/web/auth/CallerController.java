package io.varve.web.auth;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.model.KeyRanges;
import io.varve.security.AccessList;
import io.varve.security.AccessReloader;
import io.varve.security.access.AccessEntry;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import io.varve.web.json.BoundsJson;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Shows callers their name and permissions, and shows administrators who has access and the audit
 * log.
 */
@RestController
@ServedBy(ServedBy.Node.LOCAL)
@Tag(name = "Admin")
record CallerController(AuditLog audit, AccessList access, AccessReloader reloader) {
  static final String PATH = "/v1/caller";

  @Operation(summary = "Read the name and the rights of the caller")
  @ApiResponse(responseCode = "200", description = "The name and the rights of the caller.")
  @Requires(Requires.Permission.AUTHENTICATED)
  @GetMapping(path = PATH, produces = MediaType.APPLICATION_JSON_VALUE)
  CallerResponse getCaller(ApiRequest request) {
    Principal caller = request.caller().principal();
    return new CallerResponse(
        caller.name(),
        caller.id(),
        request.caller().name(),
        caller.groups(),
        Right.allOf(caller.rights()),
        bounds(access.secrets().intersection(caller.of(Action.READ))));
  }

  @Operation(
      summary = "List who has access",
      description = "Returns the grants and tokens that are in effect on this node.")
  @ApiResponse(responseCode = "200", description = "The grants and tokens.")
  @Requires(Requires.Permission.ADMINISTER)
  @GetMapping(path = "/v1/admin/access", produces = MediaType.APPLICATION_JSON_VALUE)
  AccessResponse getAccess() {
    return new AccessResponse(
        access.entries().stream().map(EntryJson::of).toList(), reloader.lastError());
  }

  private static List<BoundsJson> bounds(KeyRanges keys) {
    return keys.ranges().stream().map(BoundsJson::of).toList();
  }

  @Operation(
      summary = "Read the newest lines of the audit log",
      description =
          "Returns up to 200 lines, newest first. Only lines that were written"
              + " since this node started are available.")
  @ApiResponse(responseCode = "200", description = "The newest lines.")
  @Requires(Requires.Permission.ADMINISTER)
  @GetMapping(path = "/v1/admin/audit", produces = MediaType.APPLICATION_JSON_VALUE)
  AuditResponse getAudit() {
    return new AuditResponse(audit.recent());
  }

  @Schema(description = "The caller and its rights.")
  record CallerResponse(
      @Schema(
              description =
                  "The name of the token or the person; `anonymous` without" + " authentication.",
              example = "billing")
          String name,
      @Schema(
              description =
                  "The identity that owns transactions and call ids. For a JWT, it ends with the"
                      + " subject.",
              example = "token:billing")
          String id,
      @Schema(description = "The name in the history and the audit log.", example = "token:billing")
          String author,
      @Schema(description = "The groups in the caller's JWT.", example = "[\"payments\"]")
          List<String> groups,
      @Schema(description = "The actions that the caller may perform.") List<Right> actions,
      @Schema(
              description =
                  "The readable ranges whose values a client should hide until its user asks for"
                      + " them.")
          List<BoundsJson> secrets) {}

  @Schema(description = "The grants and tokens that are in effect.")
  record AccessResponse(
      @Schema(description = "The entries, sorted by name.") List<EntryJson> entries,
      @Schema(
              description =
                  "The mistake in the settings files, because of which the entries may differ from"
                      + " the files.",
              example = "The grant varve.security.grants.pay has no members.")
          @Nullable String error) {}

  @Schema(name = "AccessEntry", description = "A grant or a token.")
  record EntryJson(
      @Schema(
              description = "`grant:` or `token:`, and the name in the settings.",
              example = "grant:pay")
          String name,
      @Schema(
              description =
                  "The groups, subjects, e-mail addresses, tokens and certificates that have the"
                      + " rights.",
              example = "[\"group payments\"]")
          List<String> members,
      @Schema(description = "The actions that the members may perform.") List<Right> actions,
      @Schema(
              description = "When the entry expires; omitted if it never does.",
              example = "2027-01-31T00:00:00Z")
          @Nullable Instant expiresAt) {
    static EntryJson of(AccessEntry entry) {
      return new EntryJson(
          entry.name(), entry.members(), Right.allOf(entry.rights()), entry.expiresAt());
    }
  }

  @Schema(description = "An action that the caller may perform.")
  record Right(
      @Schema(
              description = "The action.",
              example = "read",
              allowableValues = {"read", "write", "operate", "administer", "observe"})
          String action,
      @Schema(
              description =
                  "The ranges of keys on which the caller may perform the action; omitted"
                      + " for actions that do not concern keys.")
          @Nullable List<BoundsJson> ranges) {
    private static List<Right> allOf(Map<Action, KeyRanges> rights) {
      List<Right> all = new ArrayList<>();
      rights.forEach(
          (action, keys) ->
              all.add(
                  new Right(
                      action.verb(),
                      action == Action.READ || action == Action.WRITE ? bounds(keys) : null)));
      return all;
    }
  }

  @Schema(description = "The newest lines of the audit log.")
  record AuditResponse(@Schema(description = "The lines, newest first.") List<AuditLine> lines) {}
}
