package io.varve.web.data;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.api.ErrorCode;
import io.varve.security.access.Action;
import io.varve.web.auth.DataApi;
import io.varve.web.http.Representation;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResponseHeaders;
import io.varve.web.request.ApiCall;
import io.varve.web.request.DataCall;
import io.varve.web.request.ServedBy;
import java.io.IOException;
import org.springframework.http.HttpHeaders;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestMethod;

/**
 * Returns single entries as JSON objects, whatever the request accepts. {@link KvController}
 * returns the stored bytes. The two forms are separate operations, so that each method of a
 * generated client has one result type.
 */
@DataApi("Keys")
// A key needs a first segment. Otherwise "/v1/entries", the list, would be matched here too, with
// an Accept that the list does not take.
@RequestMapping(path = {"/v1/entries/{part}/**", "/v1/entries-b64/**", "/v1/entries-b64"})
record EntryController(EntryResponseWriter responses) {
  @Operation(
      summary = "Read a key as an entry",
      description = "Returns the value as JSON, with its revision and content type.")
  @ApiParams.ReadPoint
  @ApiParams.Key
  @ApiResponse(
      responseCode = "200",
      description = "The entry.",
      content =
          @Content(
              mediaType = "application/json",
              schema = @Schema(implementation = EntryJson.class)))
  @ApiResponse(
      responseCode = "304",
      description = "The entry has one of the tags in `If-None-Match`.",
      content = @Content)
  @ApiResponseHeaders({"ETag", "Varve-Expires"})
  @ApiErrors(ErrorCode.KEY_NOT_FOUND)
  @ServedBy(ServedBy.Node.ANY_CURRENT)
  @RequestMapping(method = {RequestMethod.GET, RequestMethod.HEAD})
  @DataCall
  void getEntry(ApiCall call) throws IOException {
    Key key = call.key();
    call.caller().require(Action.READ, key);
    Entry entry = responses.read(call, key);
    responses.write(call, entry, Representation.ENTRY.negotiate(call.headers(HttpHeaders.ACCEPT)));
  }
}
