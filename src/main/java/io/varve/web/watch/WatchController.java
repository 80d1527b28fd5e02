package io.varve.web.watch;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.varve.feed.ChangeFeed;
import io.varve.model.StoreId;
import io.varve.model.api.ErrorCode;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.web.auth.DataApi;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import io.varve.web.request.ServedBy;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Collectors;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import tools.jackson.databind.ObjectWriter;

/** Streams commits as they are made. */
@DataApi(value = "Watch", description = "A stream of commits.")
@ServedBy(ServedBy.Node.LOCAL_CURRENT)
record WatchController(
    MvccTransactionManager transactions,
    WatcherLimit watcherLimit,
    WatchStreamer streams,
    WatchMeters meters,
    ObjectWriter writer) {
  private static final String PATH = "/v1/watch";

  /** The header that lists the stores through which a range is mirrored, this store last. */
  private static final String ORIGINS = "Varve-Origins";

  @Operation(
      operationId = "watch",
      summary = "Watch a range",
      description =
          "Sends each commit that changes a key of the range, as a whole, once it is durable."
              + " Commits arrive in order, without a gap or a repeat. The stream never ends by"
              + " itself. `application/x-ndjson` sends one JSON object per line."
              + " `text/event-stream` is for the `EventSource` of browsers, which resumes"
              + " automatically.")
  @Parameter(
      name = "key",
      description = "The only key to watch, in place of a range.",
      example = "users/42")
  @Parameter(
      name = "prefix",
      description =
          "Only keys that begin with this prefix. Cannot be combined with `start` or `end`.",
      example = "users/")
  @Parameter(
      name = "start",
      description = "The first key of the range, inclusive.",
      example = "users/10")
  @Parameter(name = "end", description = "The end of the range, exclusive.", example = "users/20")
  @ApiParams.KeyEncoding
  @Parameter(
      name = "after",
      description =
          "Starts with the first commit after this position: a revision, a tag, the id of an event"
              + " (`<store id>-<revision>`), or `oldest`. By default, the watch starts with the"
              + " next commit. Commits that have left the commit log come from the retained"
              + " versions, without `label`, `transactionId` and `expired`; a deleted range is then"
              + " a delete of each key, and a renewal is a put.",
      example = "913")
  @Parameter(
      name = "snapshot",
      description =
          "Sends the entries of the range first, then later commits. Cannot be combined with"
              + " `after`.",
      schema = @Schema(type = "boolean", defaultValue = "false"),
      example = "true")
  @Parameter(
      name = "values",
      description = "Sends values and content types.",
      schema = @Schema(type = "boolean", defaultValue = "true"),
      example = "false")
  @Parameter(
      name = "previous",
      description = "Adds the previous value to each change.",
      schema = @Schema(type = "boolean", defaultValue = "false"),
      example = "true")
  @Parameter(
      name = "progress",
      description = "How often a quiet stream reports its position: PT1S to PT5M.",
      schema = @Schema(type = "string", defaultValue = "PT10S"),
      example = "PT10S")
  @Parameter(
      name = "mirror",
      description =
          "Sent by a store that mirrors the range: the original id of that store,"
              + " from before any restore. The caller must then have access to the whole"
              + " range, and the range must not be a copy from the mirroring store. The"
              + " commit log after a snapshot is retained until it has been sent, for an"
              + " hour at most.",
      example = "3f2a9c01d4e5b678")
  @Parameter(
      name = "Last-Event-ID",
      in = ParameterIn.HEADER,
      description =
          "The position at which a browser resumes. This header takes precedence"
              + " over `after` and `snapshot`.",
      example = "3f2a9c01d4e5b678-913")
  @ApiErrors({
    ErrorCode.RANGE_IS_MIRRORED,
    ErrorCode.RANGE_NOT_WHOLE,
    ErrorCode.KEY_TOO_LARGE,
    ErrorCode.TAG_NOT_FOUND
  })
  @ApiErrors.AtRevision
  @ApiResponse(
      responseCode = "200",
      description = "The commits, as they become durable.",
      content = {
        @Content(
            mediaType = MediaType.APPLICATION_NDJSON_VALUE,
            schema =
                @Schema(
                    oneOf = {
                      WatchJson.Commit.class,
                      WatchJson.Progress.class,
                      WatchJson.Snapshot.class,
                      WatchJson.SnapshotEnd.class,
                      WatchJson.GoAway.class,
                      WatchJson.Failure.class
                    })),
        @Content(mediaType = MediaType.TEXT_EVENT_STREAM_VALUE, schema = @Schema(type = "string"))
      })
  @GetMapping(path = PATH, produces = MediaType.APPLICATION_NDJSON_VALUE)
  void lines(ApiRequest request, HttpServletResponse response) throws IOException {
    watch(request, response, false);
  }

  /** Server-sent events, for browsers. */
  @GetMapping(path = PATH, produces = MediaType.TEXT_EVENT_STREAM_VALUE)
  void events(ApiRequest request, HttpServletResponse response) throws IOException {
    watch(request, response, true);
  }

  private void watch(ApiRequest request, HttpServletResponse response, boolean isSse)
      throws IOException {
    WatchRequest watch = WatchRequest.of(request);
    Caller caller = request.caller();
    ChangeFeed feed = transactions.feed();
    StoreId mirror = watch.mirror();
    if (mirror == null) {
      caller.requireSome(Action.READ, watch.range());
    } else {
      caller.require(Action.READ, watch.range()); // a partial range would look complete
      List<StoreId> origins = transactions.mirrors().origins(watch.range(), mirror);
      response.setHeader(
          ORIGINS, origins.stream().map(StoreId::text).collect(Collectors.joining(", ")));
    }
    var out = new WatchOutput(response, writer, transactions.storeId(), isSse);
    if (request.getMethod().equals("HEAD")) {
      out.start();
      return;
    }
    try (WatcherLimit.Permit _ = watcherLimit.acquire(caller.principal().id())) {
      streams.send(request.call(), watch, feed, out);
    } catch (UncheckedIOException e) {
      meters.disconnected();
      throw e.getCause();
    }
  }
}
