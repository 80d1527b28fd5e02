package io.varve.web.input;

import io.varve.model.LimitErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.web.http.ArrayInputStream;
import io.varve.web.limits.ByteBudget;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * A bound on the bytes of a body, checked against the Content-Length and again while it is read, so
 * that an oversized body is never held in memory.
 *
 * @param code the error for a body over the limit
 * @param subject how messages name the body
 * @param bytes the maximum length
 */
public record BodySizeLimit(ErrorCode code, String subject, long bytes) {
  /** Refuses a body whose Content-Length is over the limit; -1 means that it is unknown. */
  void checkContentLength(long contentLength) {
    if (contentLength > bytes) {
      throw tooLarge(contentLength);
    }
  }

  /**
   * Reads all of {@code body} and adds its bytes to {@code share}. Refuses a body over the limit.
   */
  public byte[] readAll(InputStream body, long contentLength, ByteBudget.Share share)
      throws IOException {
    checkContentLength(contentLength);
    if (contentLength >= 0) {
      share.add(contentLength);
      byte[] read = new byte[Math.toIntExact(contentLength)];
      if (body.readNBytes(read, 0, read.length) < contentLength) {
        throw new EOFException("The body ended before its Content-Length.");
      }
      return read;
    }
    return limit(body, share).readAllBytes();
  }

  /**
   * Wraps {@code body} to enforce the limit, and adds the bytes to {@code share} as they are read.
   */
  InputStream limit(InputStream body, ByteBudget.Share share) {
    return new ArrayInputStream() {
      private long bytesRead;

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int some = body.read(target, offset, length);
        bytesRead += Math.max(0, some);
        if (bytesRead > bytes) {
          throw tooLarge(bytesRead);
        }
        share.add(Math.max(0, some));
        return some;
      }
    };
  }

  private StoreException tooLarge(long actual) {
    return LimitErrors.tooLarge(code, subject, "bytes", bytes, actual);
  }
}
