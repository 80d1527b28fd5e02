package io.varve.web.data;

import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.api.ErrorCode;
import io.varve.store.MvccTransactionManager;
import io.varve.web.http.ExpiryParser;
import io.varve.web.idempotency.RequestFingerprint;
import io.varve.web.input.BodySizeLimit;
import io.varve.web.limits.WorkPools;
import io.varve.web.request.ApiCall;
import java.io.IOException;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.stereotype.Component;

/** Reads a value that is the body of a request. */
@Component
public final class ValueBodyReader {
  private final BodySizeLimit limit;
  private final WorkPools pools;
  private final InstantSource clock;

  ValueBodyReader(MvccTransactionManager transactions, WorkPools pools, InstantSource clock) {
    this.pools = pools;
    this.clock = clock;
    this.limit =
        new BodySizeLimit(
            ErrorCode.VALUE_TOO_LARGE, "The value", transactions.limits().maxValueBytes());
  }

  /** Reads all of the body, with its content type and expiry. Throws {@code VALUE_TOO_LARGE}. */
  public Value read(ApiCall call) throws IOException {
    String contentType = contentType(call);
    call.setStoredContentType(contentType == null ? "" : contentType);
    byte[] bytes = limit.readAll(call.body(), call.contentLength(), call.budget());
    pools.runIf(bytes.length > WorkPools.LARGE_BYTES, () -> RequestFingerprint.digest(call, bytes));
    return ExpiryParser.apply(
        call.header(ExpiryParser.HEADER), Value.wrap(bytes, contentType), clock);
  }

  private static @Nullable String contentType(ApiCall call) {
    if (call.headers(HttpHeaders.CONTENT_TYPE).size() > 1) {
      throw StoreErrors.malformed(HttpHeaders.CONTENT_TYPE, "This header is given twice.");
    }
    String contentType = call.header(HttpHeaders.CONTENT_TYPE);
    if (contentType != null && !Value.isContentType(contentType)) {
      throw StoreErrors.malformed(
          HttpHeaders.CONTENT_TYPE,
          "This header must be at most "
              + Value.MAX_CONTENT_TYPE_LENGTH
              + " printable ASCII characters.");
    }
    return contentType;
  }
}
