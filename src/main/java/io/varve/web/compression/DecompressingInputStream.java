package io.varve.web.compression;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.web.http.ArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * Decompresses a gzip or deflate body while it is read, so data that the client has flushed is
 * available at once. Throws MALFORMED_REQUEST for a body that is truncated or corrupt, or goes on
 * after the end of the compressed data. Used by one thread.
 */
public final class DecompressingInputStream extends ArrayInputStream {
  /*
   * The reader bounds the output. Input that yields no output, such as empty blocks or an endless
   * name, is bounded here: in each read, and in proportion to the output so far. A byte that is
   * flushed by itself takes eight.
   */

  private static final String FIELD = HttpHeaders.CONTENT_ENCODING;
  private static final int BUFFER_BYTES = 8 << 10;
  private static final long MAX_BYTES_WITHOUT_OUTPUT = 64 << 10;
  private static final int MAX_INPUT_RATIO = 16;

  private final Source source;
  private final ContentCoding coding;

  /** The decoder, which the first read creates because its constructor reads the header. */
  private @Nullable InflaterInputStream decoder;

  /** The inflater of a deflate body; a gzip stream has its own. */
  private @Nullable Inflater inflater;

  private long outputBytes;

  /** Decompresses {@code body}, whose {@code contentLength} is -1 if it is unknown. */
  DecompressingInputStream(InputStream body, ContentCoding coding, long contentLength) {
    this.source = new Source(body, contentLength);
    this.coding = coding;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    source.bytesWithoutOutput = 0;
    int count;
    try {
      if (decoder == null) {
        decoder = coding == ContentCoding.GZIP ? new GzipDecoder() : openDeflate();
      }
      count = decoder.read(target, offset, length);
    } catch (EOFException _) {
      source.rethrowFailure();
      throw StoreErrors.malformed(FIELD, "The compressed body is truncated. Send all of it again.");
    } catch (ZipException _) {
      throw corrupt();
    }
    // GZIPInputStream takes a failure between two members for the end of the body.
    source.rethrowFailure();
    if ((inflater != null && inflater.needsDictionary()) || (count < 0 && hasInputLeft())) {
      throw corrupt();
    }
    outputBytes += Math.max(0, count);
    return count;
  }

  /** Whether the body has more bytes after the end of the compressed data. */
  private boolean hasInputLeft() throws IOException {
    boolean hasReadAhead =
        decoder instanceof GzipDecoder gzip
            ? source.bytes > gzip.endOfMember()
            : inflater != null && inflater.getRemaining() > 0;
    return hasReadAhead || source.read() >= 0;
  }

  /** Opens deflate data with or without the zlib header (RFC 1950), since clients send both. */
  private InflaterInputStream openDeflate() throws IOException {
    var input = new PushbackInputStream(source, 2);
    byte[] start = input.readNBytes(2);
    input.unread(start);
    int header = start.length < 2 ? 0 : ((start[0] & 0xff) << 8) | (start[1] & 0xff);
    boolean isZlib = (header & 0x8f00) == 0x0800 && header % 31 == 0;
    inflater = new Inflater(/* nowrap= */ !isZlib);
    return new InflaterInputStream(input, inflater, BUFFER_BYTES);
  }

  /** Returns whether {@code problem} is about the compression, not about the decompressed body. */
  public static boolean isCodingError(StoreException problem) {
    return FIELD.equals(problem.context().get("field"));
  }

  private static StoreException corrupt() {
    return StoreErrors.malformed(
        FIELD, "The body does not match its Content-Encoding. Compress it, or remove the header.");
  }

  /** Frees native memory, and leaves the request body open. */
  @Override
  public void close() throws IOException {
    if (inflater != null) {
      inflater.end();
    }
    if (decoder != null) {
      decoder.close();
    }
  }

  /**
   * A gzip decoder that records where its last member ended. The superclass reports no error for a
   * later member with a truncated or corrupt header, so a partial body would be accepted as
   * complete.
   */
  private final class GzipDecoder extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;

    /** The position in the source at which the input of the inflater ends. */
    private long filledTo;

    GzipDecoder() throws IOException {
      super(source, BUFFER_BYTES);
    }

    @Override
    protected void fill() throws IOException {
      super.fill();
      filledTo = source.bytes;
    }

    /** Returns the position in the source after the member that was decoded last. */
    long endOfMember() {
      return filledTo - inf.getRemaining() + TRAILER_BYTES;
    }
  }

  /** The compressed input. It enforces the size limits, and remembers a connection failure. */
  private final class Source extends ArrayInputStream {
    private final InputStream body;
    private final long contentLength;
    private long bytes;
    private long bytesWithoutOutput;
    private @Nullable IOException failure;

    Source(InputStream body, long contentLength) {
      this.body = body;
      this.contentLength = contentLength;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      int count;
      try {
        count = body.read(target, offset, length);
        if (count < 0 && bytes < contentLength) {
          throw new EOFException("The body ended before its Content-Length.");
        }
      } catch (IOException e) {
        failure = e;
        throw e;
      }
      bytes += Math.max(0, count);
      bytesWithoutOutput += Math.max(0, count);
      if (bytesWithoutOutput > MAX_BYTES_WITHOUT_OUTPUT
          || bytes > MAX_BYTES_WITHOUT_OUTPUT + MAX_INPUT_RATIO * outputBytes) {
        throw StoreErrors.malformed(
            FIELD,
            "The compressed body is far longer than its content. Send the body" + " uncompressed.");
      }
      return count;
    }

    void rethrowFailure() throws IOException {
      if (failure != null) {
        throw failure;
      }
    }
  }
}
