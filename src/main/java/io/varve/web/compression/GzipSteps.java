package io.varve.web.compression;

import io.varve.web.limits.WorkPools;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/**
 * Compresses an answer step by step. The steps of a long answer run on a pool, from bytes to bytes;
 * the calling thread sends the result. Used by one thread at a time.
 */
final class GzipSteps implements AutoCloseable {
  private static final int STEP_BYTES = 32 << 10;
  private static final int BUFFER_BYTES = 4 << 10;

  private final WorkPools pools;
  private final ByteArrayOutputStream made = new ByteArrayOutputStream(BUFFER_BYTES);
  private final Gzip gzip;
  private long taken;

  GzipSteps(WorkPools pools) throws IOException {
    this.pools = pools;
    this.gzip = new Gzip(made);
  }

  /** A gzip stream after whose flush a client can decode what it has so far. */
  private static final class Gzip extends GZIPOutputStream {
    Gzip(OutputStream out) throws IOException {
      super(out, BUFFER_BYTES, true);
      // Higher levels hardly shrink JSON further, and take more of the shared processors.
      def.setLevel(Deflater.BEST_SPEED);
    }

    void end() {
      def.end();
    }
  }

  /** Compresses these bytes, and sends to {@code out} what has come out. */
  void write(byte[] bytes, int offset, int length, OutputStream out) throws IOException {
    int end = offset + length;
    for (int from = offset; from < end; from += STEP_BYTES) {
      step(bytes, from, Math.min(STEP_BYTES, end - from));
      send(out);
    }
  }

  private void step(byte[] bytes, int offset, int length) throws IOException {
    taken += length;
    if (taken > WorkPools.LARGE_BYTES) {
      pools.<Boolean, IOException>next(
          () -> {
            gzip.write(bytes, offset, length);
            return true;
          });
    } else {
      gzip.write(bytes, offset, length);
    }
  }

  /** Sends to {@code out} all that has not come out yet. */
  void flush(OutputStream out) throws IOException {
    gzip.flush();
    send(out);
  }

  /** Sends the rest and the end, by which a client knows that the answer is complete. */
  void finish(OutputStream out) throws IOException {
    gzip.finish();
    send(out);
  }

  private void send(OutputStream out) throws IOException {
    made.writeTo(out);
    made.reset();
  }

  /** Frees native memory. */
  @Override
  public void close() {
    gzip.end();
  }
}
