package io.varve.client;

import static java.net.HttpURLConnection.HTTP_CLIENT_TIMEOUT;
import static java.net.HttpURLConnection.HTTP_ENTITY_TOO_LARGE;

import io.varve.client.bulk.BulkChunk;
import io.varve.client.bulk.BulkLoadException;
import io.varve.client.bulk.BulkResult;
import io.varve.client.internal.http.Backoff;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.Response;
import io.varve.client.internal.http.TransportFailures;
import io.varve.client.internal.json.ResponseJson;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Runs one bulk load, in the thread that reads the source. */
final class BulkLoader {
  /*
   * The client asks for the response after the body, because nginx stops forwarding a request
   * whose response has begun.
   *
   * A load is sent as several requests of limited size, because a server that ends a load early
   * must still read the request to its end. If the server closed the connection earlier, its
   * response would be lost. While the server commits the end of one request, the client reads the
   * operations of the next request from the source.
   *
   * Each request ends with a wait for the disk, so long requests are faster. But a proxy may limit
   * their size. The first request is below the 1 MB that nginx accepts by default, and the requests
   * grow while they are quick. A request that is longer than all before is a trial: it asks the
   * server to receive the whole body before it commits anything, because some proxies forward a
   * body until it exceeds their limit. After a refused trial, the same operations can therefore be
   * sent in shorter requests, and none of them is applied twice.
   */
  private static final int GROWTH = 4;

  /**
   * The number of request timeouts for which the server may accept no data. The server stops
   * reading during a write stall, and reports a stall without progress only after a minute.
   */
  private static final int SILENT_TIMEOUTS = 10;

  private static final int TOO_MANY_REQUESTS = 429;
  private static final String PATH = "/v1/bulk";
  private static final String NAME = "POST " + PATH;

  /**
   * The sizes of the requests of a load. A single operation may exceed them.
   *
   * @param safeBytes the size that every proxy is expected to accept
   * @param maxBytes the size to which requests grow; a load holds two requests in memory
   */
  record PartLimits(long safeBytes, long maxBytes) {
    static final PartLimits DEFAULT =
        new PartLimits(1_000_000, Math.min(16_000_000, Runtime.getRuntime().maxMemory() / 32));
  }

  private final HttpTransport transport;
  private final Duration timeout;
  private final PartLimits limits;
  private final Consumer<? super BulkChunk> progress;
  private BulkResult committed = new BulkResult(0, 0, 0, 0);

  /**
   * The number of operations sent in earlier requests. It is added to the line numbers that the
   * server reports for the current request.
   */
  private long sentBefore;

  /** The size of request that is known to reach the server. */
  private long provenBytes;

  /** The size of the next request. */
  private long partBytes;

  private boolean isTrialRefused;

  BulkLoader(HttpTransport transport, PartLimits limits, Consumer<? super BulkChunk> progress) {
    this.transport = transport;
    this.timeout = transport.requestTimeouts(SILENT_TIMEOUTS);
    this.limits = limits;
    this.provenBytes = limits.safeBytes();
    this.partBytes = provenBytes;
    this.progress = progress;
  }

  /** Loads the whole source. If the source fails, the operations before the failure are loaded. */
  BulkResult load(Iterator<? extends VarveOperation.Write> writes) {
    LongSupplier nanoTime = transport.runtime().nanoTime();
    var source = new BulkSource(writes, limits.safeBytes(), nanoTime);
    while (source.readAhead(partBytes)) {
      BulkSource.Part part = source.take(partBytes);
      long startNanos = nanoTime.getAsLong();
      boolean isTrial = part.bytes() > provenBytes && part.operations() > 1;
      Response response = send(part, isTrial, source);
      if (isTrial
          && (response.status() == HTTP_ENTITY_TOO_LARGE
              || response.status() == TOO_MANY_REQUESTS)) {
        source.putBack(part);
        isTrialRefused = true;
        partBytes = provenBytes;
      } else {
        read(response, part.operations());
        sentBefore += part.operations();
        source.release(part);
        resize(part.bytes(), nanoTime.getAsLong() - startNanos < BulkSource.PATIENCE_NANOS);
      }
    }
    RuntimeException failure = source.failure();
    if (failure != null) {
      throw sourceFailed(failure);
    }
    return committed;
  }

  /** Chooses the size of the next request, after a request of {@code bytes} has passed. */
  private void resize(long bytes, boolean wasQuick) {
    provenBytes = Math.max(provenBytes, Math.min(bytes, limits.maxBytes()));
    boolean grows = wasQuick && !isTrialRefused && 2 * provenBytes <= limits.maxBytes();
    partBytes = grows ? Math.min(GROWTH * provenBytes, limits.maxBytes()) : provenBytes;
  }

  /** Sends one request, and repeats it after a 429, with which the server commits nothing. */
  private Response send(BulkSource.Part part, boolean isTrial, BulkSource source) {
    String query = "?expected=" + part.operations() + (isTrial ? "&buffered=true" : "");
    Call call =
        Call.of("POST", PATH + query, Call.Kind.ONCE)
            .header("Content-Type", BulkSource.MEDIA_TYPE)
            .header("Prefer", "respond-after-body");
    Backoff backoff = transport.backoff();
    try {
      while (true) {
        Response response =
            transport.upload(
                transport.withFenceKey(call),
                part.bytes(),
                body -> {
                  part.writeTo(body);
                  boolean unused = source.readAhead(partBytes);
                },
                timeout);
        if (isTrial
            || response.status() != TOO_MANY_REQUESTS
            || !backoff.pause(response.retryAfter())) {
          return response;
        }
      }
    } catch (VarveException e) {
      throw failed(e);
    }
  }

  /**
   * Reads the response to a request. The response has one line for each chunk, and a final line
   * that confirms the end.
   */
  private void read(Response response, long operations) {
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
    if (!isDone || committed.operations() - before != operations) {
      throw failed(TransportFailures.unexpected(response.status(), NAME));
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
      long operations = ResponseJson.number(node, "operations");
      JsonNode rate = ResponseJson.optional(node, "opsPerSecond");
      chunk =
          new BulkChunk(
              committed.chunks() + 1,
              operations,
              ResponseJson.number(node, "revision"),
              rate == null ? 0 : rate.doubleValue(),
              committed.operations() + operations);
    } catch (JacksonException | IllegalArgumentException e) {
      throw failed(TransportFailures.unexpected(0, NAME));
    }
    long first = committed.chunks() == 0 ? chunk.revision() : committed.firstRevision();
    committed = new BulkResult(chunk.operationsSoFar(), chunk.chunk(), first, chunk.revision());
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
