package io.varve.web.compression;

import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The content codings of HTTP that are known here (RFC 9110, section 8.4.1). */
enum ContentCoding {
  GZIP,
  /** Deflate in the zlib format, or raw, as many clients send it. */
  DEFLATE;

  /** The codings that a client may send, as the value of an {@code Accept-Encoding} header. */
  static final String KNOWN = "gzip, deflate";

  /**
   * The maximum number of codings of a body. No client uses more, and each takes memory and time.
   */
  private static final int MAX_CODINGS = 3;

  /**
   * The codings that {@code Content-Encoding} headers name, in the order in which they were
   * applied. Throws UNSUPPORTED_MEDIA_TYPE if a coding is unknown, or if there are too many
   * codings.
   */
  static List<ContentCoding> parse(List<String> headers) {
    List<ContentCoding> codings = new ArrayList<>();
    int named = 0;
    for (String part : String.join(",", headers).split(",", -1)) {
      String name = part.strip().toLowerCase(Locale.ROOT);
      if (!name.isEmpty() && ++named > MAX_CODINGS) {
        throw unsupported();
      }
      switch (name) {
        case "", "identity" -> {}
        case "gzip", "x-gzip" -> codings.add(GZIP);
        case "deflate" -> codings.add(DEFLATE);
        default -> throw unsupported();
      }
    }
    return codings;
  }

  private static StoreException unsupported() {
    return StoreErrors.of(
        ErrorCode.UNSUPPORTED_MEDIA_TYPE,
        "Content-Encoding must be gzip or deflate, with at most "
            + MAX_CODINGS
            + " encodings. Or send the body uncompressed, without this header.");
  }
}
