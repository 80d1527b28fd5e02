package io.varve.web.openapi;

import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.varve.model.api.ErrorCode;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** OpenAPI annotations for common parameters: keys, ranges, conditions and values. */
public final class ApiParams {
  private ApiParams() {}

  /** An operation whose path has the id of a transaction. */
  @Parameter(
      name = "id",
      in = ParameterIn.PATH,
      description = "The id from the response of `POST /v1/transactions`.",
      example = "0b6d1c5e7f20a4d3863f2a9c01d4e5b6")
  @ApiErrors(ErrorCode.TRANSACTION_NOT_FOUND)
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface TransactionId {}

  /**
   * An operation that changes an interactive transaction. Client libraries number such steps; see
   * docs/reference/client-protocol.md.
   */
  @Parameter(name = "Varve-Step", in = ParameterIn.HEADER, hidden = true)
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Step {}

  /** An operation whose path has the id of a hold. */
  @Parameter(
      name = "id",
      in = ParameterIn.PATH,
      description = "The id from the response of `POST /v1/admin/holds`.",
      example = "3f2a9c01d4e5b678")
  @ApiErrors(ErrorCode.HOLD_NOT_FOUND)
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface HoldId {}

  /** An operation that replaces the store. */
  @Parameter(
      name = "force",
      description =
          "Replaces the store even if its commits cannot be saved in the continuous"
              + " backup or in a new checkpoint.",
      schema = @Schema(type = "boolean", defaultValue = "false"),
      example = "false")
  @ApiErrors({
    ErrorCode.BACKUP_UNAVAILABLE,
    ErrorCode.UNKNOWN_FORMAT,
    ErrorCode.JOB_RUNNING,
    ErrorCode.PRECONDITION_FAILED,
    ErrorCode.PRECONDITION_REQUIRED,
    ErrorCode.DISK_FULL
  })
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Restore {}

  /** An operation whose path has the id of a checkpoint. */
  @Parameter(
      name = "id",
      in = ParameterIn.PATH,
      description = "The id from the response of `POST /v1/admin/checkpoints`.",
      example = "20261124T104500Z-r913")
  @ApiErrors(ErrorCode.CHECKPOINT_NOT_FOUND)
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface CheckpointId {}

  /** An operation on a range of keys that is named in the query. */
  @Parameter(
      name = "prefix",
      description =
          "Only keys that begin with this prefix. Cannot be combined with `start` or `end`.",
      example = "users/")
  @Parameter(
      name = "start",
      description =
          "The first key of the range, inclusive. By default, the range begins at the first key.",
      example = "users/10")
  @Parameter(
      name = "end",
      description = "The end of the range, exclusive. By default, the range ends at the last key.",
      example = "users/20")
  @KeyEncoding
  @ApiErrors(ErrorCode.KEY_TOO_LARGE)
  @Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Range {}

  /** An operation whose query names keys, which may be any bytes. */
  @Parameter(
      name = "encoding",
      description = "The encoding of the keys in this query: `base64url`, or UTF-8 by default.",
      schema = @Schema(type = "string", allowableValues = "base64url"),
      example = "base64url")
  @Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface KeyEncoding {}

  /** An operation that reads a range page by page; {@link Range} names the range. */
  @Parameter(
      name = "limit",
      description =
          "The maximum number of entries on this page; `GET /v1/limits` lists its default and its"
              + " upper bound.",
      schema = @Schema(type = "integer", format = "int32", minimum = "1"),
      example = "100")
  @Parameter(
      name = "reverse",
      description = "Reads from the last key to the first.",
      schema = @Schema(type = "boolean", defaultValue = "false"),
      example = "false")
  @Parameter(
      name = "keysOnly",
      description = "Omits values and content types.",
      schema = @Schema(type = "boolean", defaultValue = "false"),
      example = "false")
  @Parameter(
      name = "pageToken",
      description =
          "The `nextPageToken` of the previous page. The token contains all"
              + " parameters of the scan, so you may omit them. Only `limit` and"
              + " `keysOnly` may be changed.")
  @ApiErrors({ErrorCode.INVALID_PAGE_TOKEN, ErrorCode.REVISION_PRUNED, ErrorCode.REVISION_LOST})
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Page {}

  /** An operation that compares two states, of which a part may be gone. */
  @Parameter(
      name = "skipMissing",
      description =
          "Leaves out the keys whose history is pruned or erased, and lists them as `skipped`."
              + " Without it, such keys cause a 410 response.",
      schema = @Schema(type = "boolean", defaultValue = "false"),
      example = "false")
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface SkipMissing {}

  /** An operation that can read the past. */
  @Parameter(
      name = "revision",
      description =
          "Reads the store as of this revision, or of a tag whose prefix has all requested keys."
              + " Cannot be combined with `at`.",
      example = "905")
  @Parameter(
      name = "at",
      description =
          "Reads the store as of this time (RFC 3339): after the last commit at or before it."
              + " Cannot be combined with `revision`.",
      schema = @Schema(type = "string", format = "date-time"),
      example = "2026-01-01T00:00:00Z")
  @Parameter(
      name = "whole",
      description =
          "Responds with 503 if a mirror has not copied the whole range yet. By"
              + " default, the read returns the keys that have been copied so far.",
      schema = @Schema(type = "boolean", defaultValue = "false"),
      example = "true")
  @Parameter(
      name = "consistency",
      description =
          "Applies only in a cluster. With `latest`, the read sees all writes that"
              + " any node acknowledged before the read. With `local`, the read sees the"
              + " state of this node, and the header `Varve-Lag` gives the maximum age of"
              + " that state.",
      schema =
          @Schema(
              type = "string",
              allowableValues = {"latest", "local"},
              defaultValue = "latest"),
      example = "local")
  @Parameter(
      name = "atLeast",
      description =
          "Applies only in a cluster. If this node has reached the given revision,"
              + " it serves the read itself; otherwise the leader serves the read. A"
              + " client that passes the revision of its last write therefore sees its"
              + " own writes on every node.",
      schema = @Schema(type = "integer", format = "int64", minimum = "0"),
      example = "905")
  @ApiErrors({ErrorCode.TAG_NOT_FOUND, ErrorCode.RANGE_NOT_WHOLE})
  @ApiErrors.AtRevision
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface ReadPoint {}

  /**
   * An operation on the key that its path ends with, slashes and all. It heeds the conditional
   * headers of RFC 9110.
   */
  @Parameter(
      name = "If-Match",
      in = ParameterIn.HEADER,
      description =
          "Applies the request only if the entry has one of these tags; `*` requires that an entry"
              + " exists. Otherwise the response is 412 with the current `ETag`.",
      example = "\"\\\"3f2a9c01d4e5b678-7\\\"\"")
  @Parameter(
      name = "If-None-Match",
      in = ParameterIn.HEADER,
      description =
          "Applies the request only if the entry has none of these tags; `*` requires that no entry"
              + " exists. Otherwise a read gets 304 and a write 412.",
      example = "*")
  @ApiErrors({ErrorCode.KEY_NOT_PATH_SAFE, ErrorCode.KEY_TOO_LARGE, ErrorCode.PRECONDITION_FAILED})
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Key {}

  /** An operation whose commits record a message. */
  @Parameter(
      name = "Varve-Message",
      in = ParameterIn.HEADER,
      description =
          "The reason for the write, which history and watches show as `message`: one line of at"
              + " most 256 bytes of UTF-8. Percent-encode `%` and all bytes beyond ASCII.",
      example = "Raise the limit for the sale")
  @Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Message {}

  /** An operation whose body is a value, byte for byte. */
  @RequestBody(
      description =
          "The value. It is stored together with the request's content type, which"
              + " may be any type.",
      required = true,
      content = {
        // Generators take the first.
        @Content(
            mediaType = "application/octet-stream",
            schema = @Schema(type = "string", format = "binary")),
        @Content(mediaType = "*/*", schema = @Schema(type = "string", format = "binary"))
      })
  @Parameter(
      name = "Varve-Expires",
      in = ParameterIn.HEADER,
      description =
          "When the key expires: a duration from now, or a time. By default, it does not expire.",
      example = "PT30M")
  @ApiErrors({
    ErrorCode.REQUEST_TIMEOUT,
    ErrorCode.UNSUPPORTED_MEDIA_TYPE,
    ErrorCode.VALUE_TOO_LARGE
  })
  @Target(ElementType.METHOD)
  @Retention(RetentionPolicy.RUNTIME)
  public @interface Value {}
}
