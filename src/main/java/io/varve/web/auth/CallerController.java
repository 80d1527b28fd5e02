package io.varve.web.auth;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.model.KeyRanges;
import io.varve.security.access.Action;
import io.varve.security.access.Principal;
import io.varve.web.json.BoundsJson;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import io.varve.web.request.ServedBy;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Shows callers their name and permissions, and shows administrators the audit log. */
@RestController
@ServedBy(ServedBy.Node.LOCAL)
@Tag(name = "Admin")
final class CallerController {
  private final AuditLog audit;

  CallerController(AuditLog audit) {
    this.audit = audit;
  }

  @Operation(summary = "Read the name and the rights of the caller")
  @ApiResponse(responseCode = "200", description = "The name and the rights of the caller.")
  @Requires(Requires.Permission.AUTHENTICATED)
  @GetMapping(path = "/v1/caller", produces = MediaType.APPLICATION_JSON_VALUE)
  CallerResponse getCaller(ApiRequest request) {
    Caller caller = request.caller();
    return new CallerResponse(
        caller.principal().name(),
        Arrays.stream(Action.values())
            .filter(caller.principal()::allowsSome)
            .map(action -> Right.of(caller.principal(), action))
            .toList());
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
                  "The name of the token, or the subject of the JWT; `anonymous` without"
                      + " authentication.",
              example = "billing")
          String name,
      @Schema(description = "The actions that the caller may perform.") List<Right> actions) {}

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
    private static Right of(Principal principal, Action action) {
      KeyRanges keys = principal.of(action);
      return new Right(
          action.verb(),
          action == Action.READ || action == Action.WRITE
              ? keys.ranges().stream().map(BoundsJson::of).toList()
              : null);
    }
  }

  @Schema(description = "The newest lines of the audit log.")
  record AuditResponse(@Schema(description = "The lines, newest first.") List<AuditLine> lines) {}
}
