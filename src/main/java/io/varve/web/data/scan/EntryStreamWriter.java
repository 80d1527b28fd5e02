package io.varve.web.data.scan;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.api.StoreException;
import io.varve.txn.ReadView;
import io.varve.web.data.EntryJson;
import io.varve.web.json.BudgetedJsonWriter;
import io.varve.web.json.NdjsonOutput;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.Doc;
import io.varve.web.problem.ProblemJson;
import io.varve.web.problem.ProblemWriter;
import io.varve.web.request.ApiRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.databind.ObjectWriter;

/** Sends a range as one stream, one entry per line. */
@Component
public record EntryStreamWriter(WorkPools pools, ObjectWriter writer) {
  /*
   * The range is read step by step, each a task of its own on the pool, so that streams take
   * turns. A step is over before its first byte goes to the client, so that a slow client holds
   * nothing but its revision and the lines of one step.
   *
   * Only the end mark shows that a stream is complete: over HTTP/1.0, as behind many proxies, a
   * closed connection is a normal end. After a failure the last line is the problem, if the server
   * can still send it, and the connection is aborted.
   */
  public static final int STEP_ENTRIES = 1_000;
  static final int STEP_BYTES = 1 << 20;

  /**
   * Sends up to {@code limit} entries that {@code scan} selects in {@code view}, or only the
   * headers for a HEAD request. A failure before the first line leaves the response unsent. Throws
   * {@link UncheckedIOException} if the client has disconnected.
   */
  void write(
      ReadView view,
      ScanRequest scan,
      long limit,
      ApiRequest request,
      HttpServletResponse response) {
    Source entries =
        (rest, count) -> {
          ScanPage page =
              view.scan(rest, new ScanOptions(count, STEP_BYTES, scan.reverse(), scan.keysOnly()));
          List<EntryJson> lines = EntryJson.allOf(page.entries(), 0, scan.keysOnly());
          return new Items(lines, page.heapBytes(), page.rest());
        };
    write(entries, scan.remaining(), limit, request, response);
  }

  /** Reads the items of a stream. */
  interface Source {
    /**
     * Reads the first items of {@code rest}: at most {@code count}, and about {@link #STEP_BYTES}.
     */
    Items read(KeyRange rest, int count);
  }

  /**
   * Consecutive items of a stream.
   *
   * @param lines the JSON of each item
   * @param rest the range that is left, or null
   */
  record Items(List<?> lines, long heapBytes, @Nullable KeyRange rest) {}

  /** Sends at most {@code limit} items of {@code range}, in the same way as a scan's entries. */
  void write(
      Source source, KeyRange range, long limit, ApiRequest request, HttpServletResponse response) {
    ByteBudget.Share share = request.budget();
    share.add(STEP_BYTES);
    try {
      NdjsonOutput out = new NdjsonOutput(response, writer);
      if (request.getMethod().equals("HEAD")) {
        var _ = read(source, range, 1, share); // a pruned range gets the status of a GET
      } else {
        try {
          writeSteps(source, range, limit, out, share);
        } catch (StoreException e) {
          if (response.isCommitted()) {
            out.line(new Failure(ProblemWriter.body(request.call(), e)));
            out.flush();
          }
          throw e;
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void writeSteps(
      Source source, KeyRange range, long limit, NdjsonOutput out, ByteBudget.Share share)
      throws IOException {
    long left = limit;
    @Nullable KeyRange rest = range;
    while (rest != null && left > 0) {
      Step step = read(source, rest, left, share);
      out.write(step.lines());
      out.flush();
      left -= step.entries();
      rest = step.rest();
    }
    out.line(new Done(true, limit - left));
    out.flush();
  }

  /**
   * The result of one task of a pool.
   *
   * @param lines the lines of its entries
   * @param entries the number of entries
   * @param rest the range that is left, or null
   */
  private record Step(BudgetedJsonWriter lines, int entries, @Nullable KeyRange rest) {}

  /**
   * Reads one step; no resource of the storage engine is held after the return. Throws
   * TOO_MANY_REQUESTS if a large value does not fit into the byte budget.
   */
  private Step read(Source source, KeyRange rest, long left, ByteBudget.Share share) {
    return pools.next(
        () -> {
          Items items = source.read(rest, (int) Math.min(left, STEP_ENTRIES));
          share.resize(Math.max(STEP_BYTES, items.heapBytes()));
          List<?> lines = items.lines();
          return new Step(NdjsonOutput.lines(share, writer, lines), lines.size(), items.rest());
        });
  }

  @Schema(
      name = "StreamEnd",
      description = "The last line of a complete stream. A stream without it was cut off.")
  record Done(
      @Doc("Always true.") boolean done,
      @Doc("The number of entries in the stream.") @Doc.Example("12") long entries) {}

  @Schema(name = "BrokenStream", description = "The last line of a stream that failed midway.")
  record Failure(@Doc("The problem that ended the stream.") ProblemJson problem) {}
}
