package io.varve.web.json;

import io.varve.web.limits.WorkPools;
import io.varve.web.request.ApiRequest;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.HttpOutputMessage;
import org.springframework.http.MediaType;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.stereotype.Component;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes JSON for Spring MVC. Large bodies and responses are converted on a pool. The
 * request's thread only receives and sends their bytes.
 */
@Component
final class OffloadingJsonConverter extends JacksonJsonHttpMessageConverter {
  private final WorkPools pools;
  private final ObjectWriter writer;

  OffloadingJsonConverter(JsonMapper json, WorkPools pools) {
    super(json);
    this.writer = NdjsonOutput.writer(json);
    this.pools = pools;
  }

  /** Leaves bytes and text to their own converters, which are consulted after this converter. */
  @Override
  public boolean canWrite(ResolvableType type, Class<?> response, @Nullable MediaType wanted) {
    return response != byte[].class
        && !CharSequence.class.isAssignableFrom(response)
        && super.canWrite(type, response, wanted);
  }

  @Override
  @SuppressWarnings("NullAway") // as in the superclass, the JSON null is read as null
  public Object read(
      ResolvableType type, HttpInputMessage message, @Nullable Map<String, Object> hints)
      throws IOException {
    return message instanceof LimitedJsonBody body
        ? body.parse(getMapper().readerFor(getMapper().constructType(type.getType())), pools)
        : super.read(type, message, hints);
  }

  @Override
  protected void writeInternal(
      Object response,
      ResolvableType type,
      HttpOutputMessage message,
      @Nullable Map<String, Object> hints)
      throws IOException {
    if (response instanceof OffloadableResponse pooled) {
      BudgetedJsonWriter body =
          BudgetedJsonWriter.ofResponse(
              response, pooled.itemCount(), currentRequest().budget(), writer, pools);
      if (body.length() >= 0) {
        message.getHeaders().setContentLength(body.length());
      }
      body.sendTo(message.getBody());
    } else {
      super.writeInternal(response, type, message, hints);
    }
  }

  private static ApiRequest currentRequest() {
    var current = (ServletRequestAttributes) RequestContextHolder.currentRequestAttributes();
    return ApiRequest.of(current.getRequest());
  }
}
