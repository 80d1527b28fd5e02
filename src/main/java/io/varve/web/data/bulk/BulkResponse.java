package io.varve.web.data.bulk;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.txn.bulk.AdaptiveBatchChunk;
import io.varve.txn.bulk.AdaptiveBatchReport;
import io.varve.web.json.NdjsonOutput;
import io.varve.web.openapi.Doc;
import io.varve.web.problem.ProblemJson;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** The response to a bulk load, which is written while the load goes on. */
final class BulkResponse implements AutoCloseable {
  /*
   * A thread of its own waits for each chunk and writes its line, so that a client hears of a
   * chunk as soon as it is committed, even while the load waits for the next line.
   *
   * Many clients send everything before they read anything. So all lines of a load of any length
   * must fit into the buffers between the two ends: a write that waits for such a client would be
   * given up after the timeout of the connection, and the load with it. The first chunks have a
   * line each; then one line stands for two chunks, for four, and so on, so that the lines grow
   * with the logarithm of the chunks. The operations of all lines still add up.
   *
   * A client that takes nothing at all, or a network that does not, holds up only this thread and
   * not the load: chunks wait here, and beyond a bound two of them become one.
   *
   * The response belongs to this thread until close() has returned, and then to the caller again.
   */
  static final int MAX_WAITING = 256;

  /** The number of chunks at the start of a load that each get their own response line. */
  static final int SINGLE_LINES = 64;

  /** After this many further lines, each line stands for twice as many chunks. */
  static final int LINES_PER_DOUBLING = 16;

  private static final double RSD_STEPS = 10_000;

  private final NdjsonOutput out;

  /** Has a permit for each waiting chunk, and one more once no further chunk will come. */
  private final Semaphore available = new Semaphore(0);

  @GuardedBy("this")
  private final Deque<AdaptiveBatchChunk> waiting = new ArrayDeque<>();

  /** Completes when the thread has ended. */
  private CompletableFuture<?> written = CompletableFuture.completedFuture(true);

  /** The committed totals. Written only by this object's thread; read after {@link #close}. */
  private long operations;

  private int chunks;
  private @Nullable Revision revision;
  private @Nullable StoreException failure;

  /** Committed chunks that no line has reported yet, merged into one. Used by the thread alone. */
  private @Nullable AdaptiveBatchChunk unreported;

  private boolean flushesLines = true;
  private int lines;
  private int chunksOfLine;

  /** The failure that prevents further writes to the client, or null. */
  private volatile @Nullable IOException writeFailure;

  BulkResponse(NdjsonOutput out) {
    this.out = out;
  }

  /** Flushes nothing before the last line. Call this before {@link #start}. */
  void leaveLinesBuffered() {
    flushesLines = false;
  }

  private void flushProgress() throws IOException {
    if (flushesLines) {
      out.flush();
    }
  }

  /** Sends the headers of the response and starts its thread. */
  void start() throws IOException {
    flushProgress();
    written =
        CompletableFuture.runAsync(
            this::run, Thread.ofVirtual().name("varve-bulk-response")::start);
  }

  /** Adds a chunk whose commit is in progress. All earlier chunks are already committed. */
  synchronized void add(AdaptiveBatchChunk chunk) {
    if (waiting.size() >= MAX_WAITING) {
      AdaptiveBatchChunk last = waiting.removeLast();
      waiting.addLast(merge(waiting.removeLast(), last));
    } else {
      available.release();
    }
    waiting.addLast(chunk);
  }

  private static AdaptiveBatchChunk merge(AdaptiveBatchChunk first, AdaptiveBatchChunk second) {
    return new AdaptiveBatchChunk(
        second.number(),
        first.entries() + second.entries(),
        second.rate(),
        second.rsd(),
        second.revision());
  }

  /** Throws if it is known that the client no longer reads the response. */
  void requireConnected() throws IOException {
    IOException why = writeFailure;
    if (why != null) {
      throw why;
    }
  }

  private void run() {
    try {
      for (AdaptiveBatchChunk chunk = take(); chunk != null; chunk = take()) {
        write(chunk, chunk.revision().get());
      }
    } catch (StoreException e) {
      failure = e;
    } catch (RuntimeException e) {
      failure = StoreErrors.internal("handle the request", e);
    } finally {
      writeUnreported();
    }
  }

  /** Returns the next chunk, or null if no more chunks will come. */
  private @Nullable AdaptiveBatchChunk take() {
    available.acquireUninterruptibly();
    synchronized (this) {
      return waiting.pollFirst();
    }
  }

  private void write(AdaptiveBatchChunk chunk, Revision at) {
    operations += chunk.entries();
    chunks = chunk.number();
    revision = at;
    unreported = unreported == null ? chunk : merge(unreported, chunk);
    chunksOfLine++;
    if (chunksOfLine >= chunksPerLine(lines)) {
      writeUnreported();
    }
  }

  private static long chunksPerLine(int linesBefore) {
    return linesBefore < SINGLE_LINES
        ? 1
        : 2L << ((linesBefore - SINGLE_LINES) / LINES_PER_DOUBLING);
  }

  private void writeUnreported() {
    AdaptiveBatchChunk chunk = unreported;
    if (chunk == null || writeFailure != null) {
      return;
    }
    unreported = null;
    chunksOfLine = 0;
    lines++;
    try {
      out.line(
          new Chunk(
              chunk.number(),
              chunk.entries(),
              chunk.revision().get().value(),
              Math.round(chunk.rate()),
              rounded(chunk.rsd())));
      flushProgress();
    } catch (IOException e) {
      writeFailure = e;
    }
  }

  private static double rounded(double rsd) {
    return Math.round(rsd * RSD_STEPS) / RSD_STEPS;
  }

  /**
   * Waits until every chunk is committed or has failed, its line is sent, and the thread has ended.
   */
  @Override
  public void close() {
    available.release();
    // Ignores an interrupt, because the response must not be reused while the thread has it.
    var _ = written.join();
  }

  /** Returns why a chunk was not committed, or null if all were. Call this after {@link #close}. */
  @Nullable StoreException failure() {
    return failure;
  }

  /**
   * Writes the last line of a load that is done, or throws the {@link #failure} of a chunk. Call
   * this after {@link #close}.
   */
  void writeDone(AdaptiveBatchReport report) throws IOException {
    if (failure != null) {
      throw failure;
    }
    writeLast(
        new Done(
            true,
            operations,
            chunks,
            report.finalChunk(),
            Math.round(report.averageRate()),
            Math.round(report.bestRate()),
            rounded(report.rsd()),
            lastRevision()));
  }

  /** Writes the last line of a load that ended early. Call this after {@link #close}. */
  void writeProblem(ProblemJson problem) throws IOException {
    writeLast(new Ended(false, operations, chunks, lastRevision(), problem));
  }

  private void writeLast(Object line) throws IOException {
    requireConnected();
    out.line(line);
    out.flush();
  }

  private @Nullable Long lastRevision() {
    return revision == null ? null : revision.value();
  }

  @Schema(
      name = "BulkChunk",
      description = "The progress of a bulk load: one committed chunk, or several in a long load.")
  record Chunk(
      @Doc(
              "The number of the chunk, counted from 1. If the line reports several chunks, the"
                  + " number of the last chunk.")
          @Doc.Example("1")
          int chunk,
      @Doc("The number of lines committed since the previous report.") @Doc.Example("12500")
          long operations,
      long revision,
      @Doc("The throughput of the chunk, in operations per second.") @Doc.Example("210000")
          long opsPerSecond,
      @Doc("Relative standard deviation of the throughput over the last chunks; 0.08 is 8 %.")
          @Doc.Example("0.0512")
          double rsd) {}

  @Schema(name = "BulkDone", description = "The last line of a complete bulk load.")
  record Done(
      @Doc("Always true.") boolean done,
      @Doc("The number of committed lines.") @Doc.Example("1000000") long operations,
      @Doc("The number of commits.") @Doc.Example("62") int chunks,
      @Doc("The size that the next chunk would have had.") @Doc.Example("23000") int finalChunk,
      @Doc("The mean throughput, in operations per second.") @Doc.Example("205000")
          long averageOpsPerSecond,
      @Doc("The throughput of the fastest chunk, in operations per second.") @Doc.Example("260000")
          long bestOpsPerSecond,
      @Doc("Relative standard deviation of the throughput over the last chunks; 0.08 is 8 %.")
          @Doc.Example("0.0512")
          double rsd,
      @Doc("The revision of the last commit; omitted if there was none.") @Doc.Example("975")
          @Nullable Long revision) {}

  @Schema(name = "BulkEnded", description = "The last line of a bulk load that ended early.")
  record Ended(
      @Doc("Always false.") @Doc.Example("false") boolean done,
      @Doc("The number of committed lines. A new load can continue after them.")
          @Doc.Example("25000")
          long operations,
      @Doc("The number of commits.") @Doc.Example("2") int chunks,
      @Doc("The revision of the last commit; omitted if there was none.") @Doc.Example("915")
          @Nullable Long revision,
      @Doc(
              "The problem that ended the load, with the number of the invalid line as `line`, if"
                  + " there is one.")
          ProblemJson problem) {}
}
