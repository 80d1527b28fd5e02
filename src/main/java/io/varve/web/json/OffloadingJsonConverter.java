package io.varve.web.json;

import io.varve.web.limits.WorkPools;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ResolvableType;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.MediaType;
import org.springframework.http.converter.json.JacksonJsonHttpMessageConverter;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes JSON for Spring MVC. Large bodies are parsed on a pool, and the request's thread
 * only receives their bytes. A response that may be large goes through {@link JsonResponder}.
 */
@Component
final class OffloadingJsonConverter extends JacksonJsonHttpMessageConverter {
  private final WorkPools pools;

  OffloadingJsonConverter(JsonMapper json, WorkPools pools) {
    super(json);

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
}
