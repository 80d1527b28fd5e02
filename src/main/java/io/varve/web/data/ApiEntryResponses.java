package io.varve.web.data;

import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.varve.model.api.ErrorCode;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResponseHeaders;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Documents the responses of an operation that returns the value of a key. */
@ApiResponse(
    responseCode = "200",
    description =
        "By default, the stored bytes of the value, with its content type. The"
            + " response is the entry as a JSON object instead if the request has"
            + " `form=entry` or `Accept: application/vnd.varve.entry+json`, or if it"
            + " has `Accept: application/json` and the value itself is not JSON.",
    content = {
      @Content(
          mediaType = "application/octet-stream",
          schema = @Schema(type = "string", format = "binary")),
      @Content(mediaType = "*/*", schema = @Schema(type = "string", format = "binary"))
    })
@ApiResponse(
    responseCode = "304",
    description = "The entry has one of the tags in `If-None-Match`.",
    content = @Content)
@ApiResponseHeaders({"ETag", "Varve-Expires"})
@ApiErrors(ErrorCode.KEY_NOT_FOUND)
@Parameter(
    name = "form",
    description =
        "`raw` returns the stored bytes, `entry` the entry as an object. By default, `Accept`"
            + " decides.",
    schema =
        @Schema(
            type = "string",
            allowableValues = {"raw", "entry"}),
    example = "raw")
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface ApiEntryResponses {}
