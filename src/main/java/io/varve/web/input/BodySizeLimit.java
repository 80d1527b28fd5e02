package io.varve.web.input;

import io.varve.model.LimitErrors;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.web.http.ArrayInputStream;
import io.varve.web.limits.ByteBudget;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/**
 * A bound on the bytes of a body, checked against the Content-Length and again while it is read, so
 * that an oversized body is never held in memory.
 *
 * @param code the error for a body over the limit
 * @param subject how messages name the body
 * @param bytes the maximum length
 * @param remedy the sentence with which messages end, or nothing
 */
public record BodySizeLimit(ErrorCode code, String subject, long bytes, String remedy) {
  public BodySizeLimit(ErrorCode code, String subject, long bytes) {
    this(code, subject, bytes, "");
  }

  /** Refuses a body whose Content-Length is over the limit; -1 means that it is unknown. */
  void checkContentLength(long contentLength) {
    if (contentLength > bytes) {
      StoreException fact = LimitErrors.tooLarge(code, subject, "bytes", bytes, contentLength);
      throw StoreErrors.error(code, (fact.detail() + " " + remedy).strip(), fact.context());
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
    return limit(body, share::add).readAllBytes();
  }

  /** Wraps {@code body} to enforce the limit, and reports each read to {@code meter}. */
  InputStream limit(InputStream body, LongConsumer meter) {
    return ArrayInputStream.metered(
        body,
        (count, total) -> {
          checkContentLength(total);
          meter.accept(count);
        });
  }
}
