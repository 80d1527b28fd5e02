package io.varve.web.input;

import io.varve.web.json.LimitedInputMessage;
import io.varve.web.limits.WebLimits;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.lang.reflect.Type;
import org.springframework.core.MethodParameter;
import org.springframework.http.HttpInputMessage;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.servlet.mvc.method.annotation.RequestBodyAdviceAdapter;

/** Bounds every JSON body, and digests those of requests with an idempotency key. */
@ControllerAdvice
final class JsonBodyLimitAdvice extends RequestBodyAdviceAdapter {
  private final BodySizeLimit limit;

  JsonBodyLimitAdvice(WebLimits limits) {
    this.limit = BodySizeLimit.ofJson(limits);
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
    HttpServletRequest request =
        ((ServletRequestAttributes) RequestContextHolder.currentRequestAttributes()).getRequest();
    BodySizeLimit.OpenedBody body = limit.open(request, message.getBody());
    return new LimitedInputMessage(body.stream(), message.getHeaders(), body.isBuffered());
  }
}
