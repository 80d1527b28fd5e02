package io.varve.client;

import io.varve.client.internal.http.Backoff;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.Endpoint;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.RequestPaths;
import io.varve.client.internal.http.StreamedResponse;
import io.varve.client.internal.http.TransportFailures;
import io.varve.client.internal.json.ResponseJson;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Iterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.hc.client5.http.utils.DateUtils;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The entries of {@link VarveClient#scanAll}. If a node of a cluster fails, the scan continues on
 * another node, at the same revision and after the last key. Only one thread may read the entries,
 * but any thread may close the stream.
 */
final class StreamedScan extends Spliterators.AbstractSpliterator<VarveEntry> {
  private static final String STORE_ID = "Varve-Store-Id";
  private static final String CALL = "GET /v1/entries";

  private final HttpTransport transport;
  private final VarveScan range;
  private final String storeId;

  /** The revision at which the scan resumes. */
  private final @Nullable String revision;

  /** Whether another node can continue a scan that has failed. */
  private final boolean isOfCluster;

  /** The {@code Date} of the first response, or null. */
  private final @Nullable String date;

  private volatile StreamedResponse response;
  private volatile boolean isClosed;
  private Iterator<String> lines;

  /** The number of entries in the current response so far. */
  private long entries;

  private @Nullable VarveKey lastKey;
  private boolean isResumed;
  private boolean isDone;

  private StreamedScan(HttpTransport transport, VarveScan range) {
    super(Long.MAX_VALUE, ORDERED | NONNULL);
    StreamedResponse first = open(transport, range, null);
    this.transport = transport;
    this.range = range;
    this.date = first.header("Date").orElse(null);
    this.response = first;
    this.lines = linesOf(first);
    this.storeId = first.header(STORE_ID).orElse("");
    this.revision = first.header("Varve-Revision").orElse(null);
    this.isOfCluster = first.header(Endpoint.NODE_HEADER).isPresent();
  }

  /** Requests the entries of a range. The caller must close the stream. */
  static Stream<VarveEntry> open(HttpTransport transport, VarveScan range) {
    var scan = new StreamedScan(transport, range);
    return StreamSupport.stream(scan, false).onClose(scan::close);
  }

  private static StreamedResponse open(
      HttpTransport transport, VarveScan range, @Nullable String point) {
    Call call = Call.read("/v1/entries" + RequestPaths.scan(range, point));
    return transport.open(
        call.header("Accept", "application/x-ndjson"), transport.requestTimeout());
  }

  private static Iterator<String> linesOf(StreamedResponse body) {
    return new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))
        .lines()
        .iterator();
  }

  @Override
  public boolean tryAdvance(Consumer<? super VarveEntry> action) {
    VarveEntry entry = isDone ? null : next();
    if (entry == null) {
      isDone = true;
      return false;
    }
    lastKey = entry.key();
    action.accept(entry);
    return true;
  }

  private @Nullable VarveEntry next() {
    Backoff backoff = null;
    while (true) {
      try {
        VarveEntry entry = read();
        while (isResumed && entry != null && isSurplus(entry)) {
          entry = read();
        }
        return entry;
      } catch (VarveException e) {
        backoff = backoff == null ? transport.backoff() : backoff;
        // A token can expire during a long scan, and the next request has the renewed token.
        boolean mayResume = e.code().equals("UNAUTHENTICATED") || (isOfCluster && e.isTransient());
        if (revision == null || isClosed || !mayResume || !backoff.pause(e.retryAfter())) {
          throw e;
        }
        resume(e);
      }
    }
  }

  /**
   * Returns the next entry of the response, or null at its end mark. Only that mark shows that the
   * response is complete, because a proxy may end it normally even though the server has failed.
   */
  private @Nullable VarveEntry read() {
    if (!lines.hasNext()) {
      throw cutOff();
    }
    try {
      JsonNode line = ResponseJson.parse(lines.next());
      VarveProblem problem = ResponseJson.problemInLine(line);
      if (problem != null) {
        throw new VarveException(problem, FailureKind.of(problem), null);
      }
      if (!ResponseJson.isTrue(line, "done")) {
        VarveEntry entry = ResponseJson.entry(line, storeId);
        entries++;
        return entry;
      }
      TransportFailures.requireCount(CALL, ResponseJson.number(line, "entries"), entries);
    } catch (JacksonException | IllegalArgumentException e) {
      throw lines.hasNext() ? TransportFailures.unexpected(response.status(), CALL) : cutOff();
    }
    if (lines.hasNext()) { // also reads to the end, so that the connection can be used again
      throw TransportFailures.unexpected(response.status(), CALL);
    }
    return null;
  }

  private VarveException cutOff() {
    String why = "it ends after " + entries + " entries, without its end mark. Read again.";
    return TransportFailures.incomplete(CALL, why, null);
  }

  /**
   * Returns whether an entry of a resumed scan must be left out. Besides the last key, a read at a
   * revision has the entries that had expired when the scan began, but were not yet removed.
   */
  private boolean isSurplus(VarveEntry entry) {
    Instant expiry = entry.value().expiresAt().orElse(null);
    Instant began = expiry == null || date == null ? null : DateUtils.parseStandardDate(date);
    return entry.key().equals(lastKey) || (began != null && !began.isBefore(expiry));
  }

  private void resume(VarveException failure) {
    response.close();
    transport.noteFailure(response.node(), failure);
    StreamedResponse next = open(transport, rest(), "revision=" + revision);
    boolean isSameStore = next.header(STORE_ID).equals(response.header(STORE_ID));
    response = next;
    if (isClosed || !isSameStore) {
      close();
      throw failure;
    }
    lines = linesOf(next);
    entries = 0;
    isResumed = true;
  }

  /** Returns the range that is left. Going forward, it begins with the last key again. */
  private VarveScan rest() {
    if (lastKey == null) {
      return range;
    }
    VarveKey start = range.prefix() == null ? range.start() : range.prefix();
    return range.reverse()
        ? VarveScan.range(start, lastKey).reversed()
        : VarveScan.range(lastKey, range.upperBound());
  }

  private void close() {
    isClosed = true;
    response.close();
  }
}
