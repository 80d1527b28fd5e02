package io.varve.client.internal;

import static java.net.HttpURLConnection.HTTP_CLIENT_TIMEOUT;

import io.varve.client.FailureKind;
import io.varve.client.VarveException;
import io.varve.client.VarveOperation;
import io.varve.client.VarveProblem;
import io.varve.client.bulk.BulkChunk;
import io.varve.client.bulk.BulkLoadException;
import io.varve.client.bulk.BulkResult;
import io.varve.client.internal.http.Backoff;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.http.TransportFailures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/** Runs one bulk load, in the thread that reads the source. */
public final class BulkLoader {
  /*
   * The client asks for the response after the body, because nginx stops forwarding a request
   * whose response has begun.
   *
   * A load is sent as several requests of limited size, because a server that ends a load early must still read
   * the request to its end. If the server closed the connection earlier, its response would be
   * lost. A refusal at the start arrives immediately, because the body is sent only when the server
   * asks for it.
   *
   * The limit is below the 1 MB that nginx accepts by default.
   *
   * Within a request, the operations are sent in blocks. The source waits while the server is busy,
   * and is never held in memory as a whole.
   */
  private static final int BLOCK_BYTES = 64 << 10;

  /**
   * The number of request timeouts for which the server may accept no data. The server stops
   * reading during a write stall, and reports a stall without progress only after a minute.
   */
  private static final int SILENT_TIMEOUTS = 10;

  private static final int TOO_MANY_REQUESTS = 429;
  private static final Call CALL =
      Call.of("POST", "/v1/bulk", Call.Kind.ONCE)
          .header("Content-Type", "application/x-ndjson")
          .header("Prefer", "respond-after-body");

  /**
   * The size at which the loader ends a request and starts a new request.
   *
   * @param operations the maximum number of operations in a request
   * @param bytes the number of bytes after which no further block is added to a request
   */
  public record PartLimits(long operations, long bytes) {
    public static final PartLimits DEFAULT = new PartLimits(250_000, 1_000_000);
  }

  private final HttpTransport transport;
  private final Duration timeout;
  private final PartLimits limits;
  private final Consumer<? super BulkChunk> progress;
  private BulkResult committed = new BulkResult(0, 0, 0);

  /**
   * The number of operations sent in earlier requests. It is added to the line numbers that the
   * server reports for the current request.
   */
  private long sentBefore;

  /** The line that did not fit into the last request, or no bytes. */
  private byte[] overflow = {};

  public BulkLoader(
      HttpTransport transport, PartLimits limits, Consumer<? super BulkChunk> progress) {
    this.transport = transport;
    this.timeout =
        Collections.min(List.of(transport.requestTimeout(), Call.NO_TIMEOUT))
            .multipliedBy(SILENT_TIMEOUTS);
    this.limits = limits;
    this.progress = progress;
  }

  /** Loads the whole source. */
  public BulkResult load(Iterator<? extends VarveOperation.Write> source) {
    while (hasNext(source)) {
      Filled filled = sendPart(source);
      if (filled.failure() != null) {
        throw sourceFailed(filled.failure());
      }
      sentBefore += filled.operations();
    }
    return committed;
  }

  private boolean hasNext(Iterator<?> source) {
    try {
      return overflow.length > 0 || source.hasNext();
    } catch (RuntimeException e) {
      throw sourceFailed(e);
    }
  }

  /**
   * Describes the content that was written to the body of a request.
   *
   * @param operations the number of operations
   * @param failure the exception that the source threw, or null
   */
  private record Filled(long operations, @Nullable RuntimeException failure) {}

  /** Sends one request. If the source fails, the operations before the failure are still loaded. */
  private Filled sendPart(Iterator<? extends VarveOperation.Write> source) {
    var part = new Part(source);
    Backoff backoff = transport.backoff();
    Response response;
    try {
      do { // a request that is refused before its body has consumed no operations
        response = transport.upload(transport.withFenceKey(CALL), -1, part::writeTo, timeout);
      } while (!part.isAsked && pauseAfter(response, backoff));
    } catch (VarveException e) {
      throw failed(e);
    }
    Filled filled = new Filled(part.operations, part.failure);
    read(response, filled);
    return filled;
  }

  /** Waits if the refusal is a 429, and returns whether to send the request again. */
  private static boolean pauseAfter(Response refusal, Backoff backoff) {
    return refusal.status() == TOO_MANY_REQUESTS && backoff.pause(refusal.retryAfter());
  }

  /** The body of one request. */
  private final class Part {
    private final Iterator<? extends VarveOperation.Write> source;
    private boolean isAsked;
    private long operations;
    private @Nullable RuntimeException failure;

    Part(Iterator<? extends VarveOperation.Write> source) {
      this.source = source;
    }

    /** Writes operations until the request is large enough, or the source ends. */
    void writeTo(OutputStream body) throws IOException {
      isAsked = true;
      var lines = new ByteArrayOutputStream(2 * BLOCK_BYTES);
      JsonGenerator json = RequestJson.lines(lines);
      lines.writeBytes(overflow);
      operations = overflow.length > 0 ? 1 : 0;
      overflow = new byte[0];
      int wholeBytes = lines.size(); // without the operation that failed halfway
      long bytes = 0;
      try {
        while (operations < limits.operations() && bytes < limits.bytes() && source.hasNext()) {
          RequestJson.line(Objects.requireNonNull(source.next()), json);
          if (operations > 0 && bytes + lines.size() > limits.bytes()) {
            overflow = Arrays.copyOfRange(lines.toByteArray(), wholeBytes, lines.size());
            break;
          }
          operations++;
          wholeBytes = lines.size();
          if (wholeBytes >= BLOCK_BYTES) {
            bytes += wholeBytes;
            lines.writeTo(body);
            lines.reset();
            wholeBytes = 0;
          }
        }
      } catch (RuntimeException e) {
        failure = e;
      }
      if (wholeBytes > 0) {
        body.write(lines.toByteArray(), 0, wholeBytes);
      }
    }
  }

  /**
   * Reads the response to a request. The response has one line for each chunk, and a final line
   * that confirms the end.
   */
  private void read(Response response, Filled filled) {
    if (!response.isSuccess()) {
      throw failed(response.toException());
    }
    long before = committed.operations();
    boolean isDone = false;
    for (String line : new String(response.body(), StandardCharsets.UTF_8).split("\n", -1)) {
      if (!line.isBlank()) {
        isDone |= readLine(line);
      }
    }
    if (!isDone || committed.operations() - before != filled.operations()) {
      throw failed(TransportFailures.unexpected(response.status(), CALL.name()));
    }
  }

  /**
   * Reads one line of a response, and returns whether that line confirms the end of the request.
   */
  private boolean readLine(String line) {
    BulkChunk chunk;
    try {
      JsonNode node = ResponseJson.parse(line);
      VarveProblem problem = ResponseJson.problemInLine(node);
      if (problem != null) {
        throw ended(problem);
      }
      if (ResponseJson.isTrue(node, "done")) {
        return true;
      }
      chunk = ResponseJson.chunk(node, committed);
    } catch (JacksonException | IllegalArgumentException e) {
      throw failed(TransportFailures.unexpected(0, CALL.name()));
    }
    committed = new BulkResult(chunk.operationsSoFar(), chunk.chunk(), chunk.revision());
    progress.accept(chunk);
    return false;
  }

  /**
   * Returns the exception for a load that the server ended. In this case the server has reported
   * every chunk that it committed.
   */
  private BulkLoadException ended(VarveProblem problem) {
    long line = problem.member("line") instanceof Number number ? number.longValue() : 0;
    boolean isExact = FailureKind.of(problem) != FailureKind.UNKNOWN;
    return new BulkLoadException(
        problem, committed, isExact, line == 0 ? 0 : sentBefore + line, null);
  }

  private BulkLoadException failed(VarveException cause) {
    // A follower that times out has already forwarded lines, and does not know which of them the
    // leader has committed.
    boolean isExact =
        cause.failureKind() != FailureKind.UNKNOWN && cause.status() != HTTP_CLIENT_TIMEOUT;
    return new BulkLoadException(cause.problem(), committed, isExact, 0, cause);
  }

  private BulkLoadException sourceFailed(RuntimeException cause) {
    VarveProblem problem =
        VarveProblem.of(
            0,
            VarveProblem.SOURCE_FAILED,
            "The source failed after "
                + committed.operations()
                + " operations. These operations are committed.",
            false);
    return new BulkLoadException(problem, committed, true, 0, cause);
  }
}
