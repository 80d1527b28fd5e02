package io.varve.web.json;

import io.varve.model.StoreErrors;
import io.varve.web.limits.WorkPools;
import io.varve.web.request.ApiCall;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.MediaType;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectReader;

/**
 * A JSON body to parse, within its limit.
 *
 * @param body its bytes
 * @param call the call, whose {@code Content-Type} is valid and whose budget pays
 * @param isBuffered whether the whole body is in the heap, which is the case for a large body that
 *     a pool parses
 * @param maxBytes the limit of the body
 */
public record LimitedJsonBody(InputStream body, ApiCall call, boolean isBuffered, long maxBytes)
    implements HttpInputMessage {
  /**
   * Returns the value, or null for the JSON null. Throws {@code MALFORMED_REQUEST}, {@code
   * REQUEST_TOO_LARGE} or {@code TOO_MANY_REQUESTS}.
   */
  public @Nullable Object parse(ObjectReader reader, WorkPools pools) throws IOException {
    Charset charset = charset();
    try {
      if (body instanceof StreamedJsonReader streamed) {
        return streamed.parse(reader, charset);
      }
      return pools.<@Nullable Object, IOException>workIf(
          isBuffered,
          () -> BudgetedJsonReader.parse(reader, body, charset, call.budget(), maxBytes));
    } catch (JacksonException e) {
      throw JsonErrorTranslator.of(e);
    } catch (CharConversionException _) {
      throw StoreErrors.malformed("body", "This is not valid Unicode.");
    }
  }

  /** Returns the charset, or null for a Unicode encoding, which the parser detects itself. */
  private @Nullable Charset charset() {
    String contentType = call.header(HttpHeaders.CONTENT_TYPE);
    if (contentType == null || contentType.indexOf(';') < 0) {
      return null;
    }
    Charset named = MediaType.parseMediaType(contentType).getCharset();
    return named == null || named.name().startsWith("UTF-") ? null : named;
  }

  @Override
  public InputStream getBody() {
    return body;
  }

  @Override
  public HttpHeaders getHeaders() {
    var headers = new HttpHeaders();
    headers.put(HttpHeaders.CONTENT_TYPE, call.headers(HttpHeaders.CONTENT_TYPE));
    return headers;
  }
}
