package io.varve.web.input;

import io.varve.model.api.ErrorCode;
import io.varve.txn.options.TransactionLimits;
import io.varve.web.idempotency.RequestFingerprint;
import io.varve.web.json.JsonErrorTranslator;
import io.varve.web.json.LimitedJsonBody;
import io.varve.web.json.StreamedJsonReader;
import io.varve.web.limits.SpillFiles;
import io.varve.web.limits.WebLimits;
import io.varve.web.limits.WorkPools;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.Caller;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.servlet.mvc.method.annotation.RequestBodyAdviceAdapter;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.json.JsonMapper;

/**
 * Opens every JSON body within its limit, and hashes the body if the request has an idempotency
 * key. Data calls use this class directly, and Spring MVC calls it as an advice. Thread-safe.
 */
@ControllerAdvice
public final class JsonBodyReader extends RequestBodyAdviceAdapter {
  private final BodySizeLimit limit;
  private final BodySizeLimit streamedLimit;
  private final SpillFiles files;
  private final WorkPools pools;
  private final JsonMapper json;

  JsonBodyReader(WebLimits limits, SpillFiles files, WorkPools pools, JsonMapper json) {
    this.limit = new BodySizeLimit(ErrorCode.REQUEST_TOO_LARGE, "The body", limits.requestBytes());
    this.streamedLimit =
        new BodySizeLimit(
            ErrorCode.REQUEST_TOO_LARGE,
            "The body",
            limits.transactionRequestBytes(),
            TransactionLimits.REMEDY);
    this.files = files;
    this.pools = pools;
    this.json = json;
  }

  /** Returns the reader for bodies of a type. */
  public ObjectReader readerFor(Type type) {
    return json.readerFor(json.constructType(type));
  }

  /**
   * Reads the body. Throws {@code MALFORMED_REQUEST}, {@code REQUEST_TOO_LARGE} or {@code
   * TOO_MANY_REQUESTS}.
   *
   * @param isRequired whether an empty body and the JSON null are malformed; if not, the result is
   *     null
   */
  public @Nullable Object read(ApiCall call, ObjectReader reader, boolean isRequired)
      throws IOException {
    long announced = call.contentLength();
    boolean isStreamable =
        reader.getValueType().isTypeOrSubTypeOf(StreamedJsonReader.Streamable.class);
    (isStreamable ? streamedLimit : limit).checkContentLength(announced);
    var body = new PushbackInputStream(call.body());
    int first = body.read();
    Object value = null;
    if (first >= 0) {
      body.unread(first);
      boolean mayBeLarge = announced < 0 || announced > StreamedJsonReader.HEAP_BODY_BYTES;
      value =
          (isStreamable && mayBeLarge ? openStreamed(call, body) : open(call, body))
              .parse(reader, pools);
    }
    if (value == null && isRequired) {
      throw JsonErrorTranslator.of(null);
    }
    return value;
  }

  private LimitedJsonBody openStreamed(ApiCall call, InputStream body) {
    InputStream limited = RequestFingerprint.digesting(call, streamedLimit.limit(body, _ -> {}));
    var streamed = new StreamedJsonReader(limited, call, files, limit.bytes());
    return new LimitedJsonBody(streamed, call, /* isBuffered= */ false, limit.bytes());
  }

  /** Receives all of a body that is large or of unknown length, so that a pool can parse it. */
  private LimitedJsonBody open(ApiCall call, InputStream body) throws IOException {
    long announced = call.contentLength();
    limit.checkContentLength(announced);
    boolean isBuffered = announced < 0 || announced > WorkPools.LARGE_BYTES;
    InputStream limited =
        isBuffered
            ? new ByteArrayInputStream(limit.readAll(body, announced, call.budget()))
            : limit.limit(body, call.budget()::add);
    return new LimitedJsonBody(
        RequestFingerprint.digesting(call, limited), call, isBuffered, limit.bytes());
  }

  @Override
  public boolean supports(
      MethodParameter parameter, Type type, Class<? extends HttpMessageConverter<?>> converter) {
    return true;
  }

  @Override
  public HttpInputMessage beforeBodyRead(
      HttpInputMessage message,
      MethodParameter parameter,
      Type type,
      Class<? extends HttpMessageConverter<?>> converter)
      throws IOException {
    return open(currentCall(), message.getBody());
  }

  /** Keeps the parsed body of an administrative call for its line in the audit log. */
  @Override
  public Object afterBodyRead(
      Object body,
      HttpInputMessage message,
      MethodParameter parameter,
      Type type,
      Class<? extends HttpMessageConverter<?>> converter) {
    ApiCall call = currentCall();
    Caller caller = call.callerOrNull();
    if (caller != null && caller.adminAction() != null) {
      call.setJsonBody(body);
    }
    return body;
  }

  private static ApiCall currentCall() {
    var current = (ServletRequestAttributes) RequestContextHolder.currentRequestAttributes();
    return ApiRequest.of(current.getRequest()).call();
  }
}
