package io.varve.web.data.bulk;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.varve.model.LimitErrors;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.bulk.AdaptiveBatchReport;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.web.auth.DataApi;
import io.varve.web.compression.DecompressingInputStream;
import io.varve.web.http.FieldValidation;
import io.varve.web.http.HttpStatuses;
import io.varve.web.http.QueryParameters;
import io.varve.web.json.NdjsonOutput;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.WebLimits;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Objects;
import org.apache.catalina.connector.ClientAbortException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.PostMapping;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * Accepts bulk loads of any length: NDJSON or binary entries, committed in chunks as they arrive.
 */
@DataApi(value = "Batch and bulk", description = "Many writes in one request.")
record BulkController(
    MvccTransactionManager transactions,
    WebLimits limits,
    Bulkheads bulkheads,
    JsonMapper json,
    ObjectWriter writer,
    InstantSource clock) {
  /**
   * Once a response has begun, nginx stops sending the request as soon as it would have to wait.
   */
  private static final String AFTER_BODY = "respond-after-body";

  /** Enough for the lines of any load, which grow with the logarithm of its chunks. */
  private static final int RESPONSE_BYTES = 64 << 10;

  private static final long MAX_BUFFERED_BYTES = 1 << 30;
  private static final long RETRY_MS = 1_000;

  /**
   * Reads the body to its end or to the first bad line. The response has a line for each chunk and
   * a final line with the outcome. The HTTP status says only that the load has begun. A client
   * should read while it sends.
   */
  @Operation(
      summary = "Load any number of writes",
      description =
          "Reads one put or delete per line and commits them in chunks as they arrive. The response"
              + " has a line for each committed chunk (in a long load, one line for several) and a"
              + " final line. If the load ended early, the final line contains the problem. With"
              + " the header `Prefer: respond-after-body`, which a large load through nginx needs,"
              + " the response begins only when the load has ended.")
  @Parameter(
      name = "label",
      description = "A label for all commits of the load.",
      schema = @Schema(type = "string", maxLength = 128),
      example = "import")
  @Parameter(
      name = "expected",
      description =
          "The number of operations in the body. If the body has fewer operations,"
              + " the load ends with a problem, because the input was cut off. The number"
              + " also determines the size of the first chunk.",
      schema = @Schema(type = "integer", format = "int64", minimum = "0"),
      example = "1000000")
  @Parameter(
      name = "buffered",
      description =
          "Receives the whole body before the first commit, so that a body that a proxy cuts off"
              + " commits nothing. Needs `Content-Length`. If the server cannot spare the memory,"
              + " the response is 429.",
      schema = @Schema(type = "boolean", defaultValue = "false"),
      example = "false")
  @ApiParams.Message
  // The binary type is only described, because a generated client would choose it for NDJSON too.
  @RequestBody(
      description =
          "One put or delete per line. With `Content-Type: application/vnd.varve.bulk`, the body"
              + " is a sequence of binary entries instead. An entry has a kind (one byte: `P` for a"
              + " put, `T` for a put with a time to live, `E` for a put with an expiry time, `D`"
              + " for a delete), the lengths of the key, the value and the content type (four bytes"
              + " each; -1 for no content type), and a time in milliseconds (eight bytes; 0 for `P`"
              + " and `D`). The key, the value, the content type and a line feed follow. Numbers"
              + " are big-endian.",
      required = true,
      content =
          @Content(
              mediaType = MediaType.APPLICATION_NDJSON_VALUE,
              schema = @Schema(implementation = BulkLine.class)))
  @ApiErrors({
    ErrorCode.REQUEST_TIMEOUT,
    ErrorCode.UNSUPPORTED_MEDIA_TYPE,
    ErrorCode.WRITE_STALL,
    ErrorCode.DISK_FULL
  })
  @ApiResponse(
      responseCode = "200",
      description = "The load has started. The lines of the response report its progress.",
      content =
          @Content(
              mediaType = MediaType.APPLICATION_NDJSON_VALUE,
              schema =
                  @Schema(
                      oneOf = {
                        BulkResponse.Chunk.class,
                        BulkResponse.Done.class,
                        BulkResponse.Ended.class
                      })))
  @ServedBy(forwarding = ServedBy.Forwarding.LONG)
  @PostMapping(
      path = "/v1/bulk",
      consumes = {
        MediaType.APPLICATION_NDJSON_VALUE,
        MediaType.APPLICATION_OCTET_STREAM_VALUE,
        BinaryReader.MEDIA_TYPE
      },
      // Generated Java clients accept problems alone where an operation has no response in plain
      // JSON.
      produces = {MediaType.APPLICATION_NDJSON_VALUE, MediaType.APPLICATION_PROBLEM_JSON_VALUE})
  void bulkLoad(ApiRequest request, HttpServletResponse response) throws IOException {
    QueryParameters query = request.query();
    request.caller().requireSome(Action.WRITE);
    String label = FieldValidation.label(query.text("label"));
    Attribution attribution = request.call().attribution();
    long expected = query.number("expected", 0);
    transactions.requireWritable();
    request.budget().add(BulkLoad.OPEN_BYTES);

    OperationReader lines = open(request);
    await(request, lines);
    var _ = bulkheads.bulkLoad(() -> true); // a refusal here still sets the status
    var progress = new BulkResponse(new NdjsonOutput(response, writer));
    if (Objects.toString(request.getHeader("Prefer"), "").contains(AFTER_BODY)) {
      response.setBufferSize(RESPONSE_BYTES);
      progress.leaveLinesBuffered();
    }
    AdaptiveBatchWriter chunks =
        transactions.bulkWriter(expected, label, attribution, progress::add);
    progress.start();
    try {
      AdaptiveBatchReport report;
      try (progress) {
        report =
            run(
                new BulkLoad(
                    bulkheads, request.budget(), request.caller(), clock, progress, chunks),
                lines,
                expected);
      }
      progress.writeDone(report);
    } catch (StoreException e) {
      StoreException problem = Objects.requireNonNullElse(progress.failure(), e);
      request.call().setErrorCode(problem.code());
      progress.writeProblem(ProblemWriter.body(request.call(), problem));
    }
  }

  private OperationReader open(ApiRequest request) throws IOException {
    InputStream body = request.getInputStream();
    long length = request.getContentLengthLong();
    String type = Objects.toString(request.getContentType(), "").toLowerCase(Locale.ROOT);
    return type.startsWith(BinaryReader.MEDIA_TYPE)
        ? new BinaryReader(body, length, transactions.limits())
        : new LineReader(
            body, length, limits.requestBytes(), json.readerFor(BulkLine.class), request.budget());
  }

  /** Commits all lines, or throws the problem that has ended the load early. */
  private static AdaptiveBatchReport run(BulkLoad load, OperationReader lines, long expected) {
    AdaptiveBatchReport report;
    try {
      report = load.run(lines);
    } catch (StoreException e) {
      // The pending chunk is dropped; the response waits for the one that is being committed.
      boolean isBadLine =
          HttpStatuses.of(e.code()).is4xxClientError()
              && !DecompressingInputStream.isCodingError(e);
      throw isBadLine ? lines.locate(e) : e;
    } catch (IOException e) {
      // If the client is merely silent, its complete lines are committed. If the body was cut off,
      // its last line may be incomplete.
      boolean isSilent = isTimeout(e);
      if (isSilent) {
        var _ = load.finish();
      }
      throw StoreErrors.loadStopped(isSilent);
    } finally {
      load.abort();
    }
    if (report.entries() < expected) {
      throw StoreErrors.malformed(
          "expected",
          "The body ended after %s of %s operations, which are committed. Send the rest in a new load."
              .formatted(report.entries(), expected));
    }
    return report;
  }

  private static boolean isTimeout(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof SocketTimeoutException || isTimeout(failure.getCause()));
  }

  private void reserveBody(ApiRequest request) {
    long length = request.getContentLengthLong();
    if (length < 0) {
      throw StoreErrors.malformed(
          "buffered", "This needs a body with a Content-Length and without compression.");
    }
    if (length > MAX_BUFFERED_BYTES || !request.budget().addIfSpare(length)) {
      throw LimitErrors.tooManyRequests(
          "The server cannot spare the memory for this body. Send it without buffered=true.",
          limits.bytesInFlight() / 2,
          RETRY_MS);
    }
  }

  private void await(ApiRequest request, OperationReader lines) throws IOException {
    try {
      if (request.query().flag("buffered")) {
        reserveBody(request);
        lines.awaitAll();
      } else {
        lines.awaitFirst();
      }
    } catch (IOException e) {
      // The client is gone, or has given up.
      throw e instanceof ClientAbortException ? e : new ClientAbortException(e);
    }
  }
}
