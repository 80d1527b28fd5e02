package io.varve.web.data.bulk;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.txn.bulk.AdaptiveBatchReport;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.web.auth.Requires;
import io.varve.web.compression.DecompressingInputStream;
import io.varve.web.http.FieldValidation;
import io.varve.web.http.HttpStatuses;
import io.varve.web.http.QueryParameters;
import io.varve.web.json.NdjsonOutput;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.WebLimits;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.problem.ProblemJson;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.InstantSource;
import java.util.Objects;
import org.apache.catalina.connector.ClientAbortException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/** Accepts bulk loads of any length: one operation per line, committed in chunks as they arrive. */
@RestController
@Requires(Requires.Permission.PER_OPERATION)
@Tag(name = "Batch and bulk", description = "Many writes in one request.")
final class BulkController {

  /**
   * Once a response has begun, nginx stops sending the request as soon as it would have to wait.
   */
  private static final String AFTER_BODY = "respond-after-body";

  /** Enough for the lines of any load, which grow with the logarithm of its chunks. */
  private static final int RESPONSE_BYTES = 64 << 10;

  private final MvccTransactionManager transactions;
  private final WebLimits limits;
  private final InstantSource clock;
  private final Bulkheads bulkheads;
  private final ObjectReader reader;
  private final ObjectWriter writer;

  BulkController(
      MvccTransactionManager transactions,
      WebLimits limits,
      Bulkheads bulkheads,
      JsonMapper json,
      InstantSource clock) {
    this.transactions = transactions;
    this.limits = limits;
    this.clock = clock;
    this.bulkheads = bulkheads;
    this.reader = json.readerFor(BulkLine.class);
    this.writer = NdjsonOutput.writer(json);
  }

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
  @ApiParams.Message
  @RequestBody(
      description = "One put or delete per line.",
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
      consumes = {MediaType.APPLICATION_NDJSON_VALUE, MediaType.APPLICATION_OCTET_STREAM_VALUE},
      // Generated Java clients accept problems alone where an operation has no response in plain
      // JSON.
      produces = {MediaType.APPLICATION_NDJSON_VALUE, MediaType.APPLICATION_PROBLEM_JSON_VALUE})
  void bulkLoad(ApiRequest request, HttpServletResponse response) throws IOException {
    QueryParameters query = request.query();
    request.caller().requireSome(Action.WRITE);
    String label = FieldValidation.label(query.text("label"));
    Attribution attribution = request.attribution();
    long expected = query.number("expected", 0);
    transactions.requireWritable();
    request.budget().add(BulkLoad.OPEN_BYTES);
    load(request, response, label, attribution, expected);
  }

  private void load(
      ApiRequest request,
      HttpServletResponse response,
      @Nullable String label,
      @Nullable Attribution attribution,
      long expected)
      throws IOException {
    var lines =
        new LineReader(
            request.getInputStream(), request.getContentLengthLong(), limits.requestBytes());
    awaitFirst(lines);
    var _ = bulkheads.bulkLoad(() -> true); // a refusal here still sets the status
    var progress = new BulkResponse(NdjsonOutput.to(response, writer));
    if (Objects.toString(request.getHeader("Prefer"), "").contains(AFTER_BODY)) {
      response.setBufferSize(RESPONSE_BYTES);
      progress.leaveLinesBuffered();
    }
    AdaptiveBatchWriter chunks =
        transactions.bulkWriter(expected, label, attribution, progress::add);
    progress.start();
    LoadResult result;
    try (progress) {
      BulkLoad load =
          new BulkLoad(
              bulkheads, request.budget(), request.caller(), clock, reader, progress, chunks);
      result = run(load, lines, expected);
    }
    StoreException failure = progress.failure();
    switch (failure == null ? result : new LoadResult.Failed(failure, null)) {
      case LoadResult.Done done -> progress.writeDone(done.report());
      case LoadResult.Failed failed -> progress.writeProblem(problem(request, failed));
    }
  }

  /** How the reading of a body ended. */
  private sealed interface LoadResult {
    /** Everything is committed. */
    record Done(AdaptiveBatchReport report) implements LoadResult {}

    /**
     * The load ended early.
     *
     * @param problem the reason
     * @param line the number of the invalid line, or null
     */
    record Failed(StoreException problem, @Nullable Long line) implements LoadResult {}
  }

  private static LoadResult run(BulkLoad load, LineReader lines, long expected) {
    try {
      AdaptiveBatchReport report = load.run(lines);
      return report.entries() < expected
          ? new LoadResult.Failed(truncated(report.entries(), expected), null)
          : new LoadResult.Done(report);
    } catch (StoreException e) {
      // The pending chunk is dropped; the response waits for the one that is being committed.
      boolean isBadLine =
          HttpStatuses.of(e.code()).is4xxClientError()
              && !DecompressingInputStream.isCodingError(e);
      return new LoadResult.Failed(e, isBadLine ? lines.number() : null);
    } catch (IOException e) {
      return stopped(load, e);
    } finally {
      load.abort();
    }
  }

  private static StoreException truncated(long operations, long expected) {
    return StoreErrors.malformed(
        "expected",
        "The body ended after "
            + operations
            + " of "
            + expected
            + " operations, which are committed. Send the rest in a new load.");
  }

  /**
   * Ends a load whose body stopped arriving. If the client is merely silent, its complete lines are
   * committed. If the body was cut off, its last line may be incomplete.
   */
  private static LoadResult stopped(BulkLoad load, IOException e) {
    boolean isSilent = isTimeout(e);
    if (isSilent) {
      try {
        var _ = load.finish();
      } catch (StoreException failure) {
        return new LoadResult.Failed(failure, null);
      }
    }
    return new LoadResult.Failed(StoreErrors.loadStopped(isSilent), null);
  }

  private static boolean isTimeout(@Nullable Throwable failure) {
    return failure != null
        && (failure instanceof SocketTimeoutException || isTimeout(failure.getCause()));
  }

  private static ProblemJson problem(ApiRequest request, LoadResult.Failed failed) {
    request.setErrorCode(failed.problem().code());
    return ProblemWriter.body(request, failed.problem(), failed.line());
  }

  private static void awaitFirst(LineReader lines) throws IOException {
    try {
      lines.awaitFirst();
    } catch (IOException e) {
      // The client is gone, or has given up.
      throw e instanceof ClientAbortException ? e : new ClientAbortException(e);
    }
  }
}
