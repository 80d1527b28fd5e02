package io.varve.web.openapi;

import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.SpecVersion;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.responses.ApiResponse;
import java.util.List;
import java.util.stream.Stream;
import org.springdoc.core.customizers.GlobalOperationComponentsCustomizer;
import org.springdoc.core.utils.SpringDocAnnotationsUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.stereotype.Component;
import org.springframework.web.method.HandlerMethod;

/** Applies {@link ApiResult} and {@link ApiResponseHeaders} to an operation. */
@Component
final class SuccessResponses implements GlobalOperationComponentsCustomizer {
  @Override
  public Operation customize(Operation operation, Components components, HandlerMethod handler) {
    List<ApiResponse> successes = List.copyOf(operation.getResponses().values());
    ApiResult result = handler.getMethodAnnotation(ApiResult.class);
    if (result != null) {
      // springdoc has derived this response from the return type and from @ResponseStatus.
      ApiResponse response = successes.getFirst().description(result.value());
      if (result.body() != void.class) {
        Schema<?> body =
            SpringDocAnnotationsUtils.extractSchema(
                components, result.body(), null, null, SpecVersion.V31);
        response.setContent(
            new Content().addMediaType("application/json", new MediaType().schema(body)));
      }
      if (result.created()) {
        operation.getResponses().addApiResponse("201", response).remove("200");
        CommonHeaders.addTo(response, "Location");
      }
    }
    MergedAnnotations.from(handler.getMethod()).stream(ApiResponseHeaders.class)
        .flatMap(headers -> Stream.of(headers.getStringArray("value")))
        .forEach(name -> successes.forEach(response -> CommonHeaders.addTo(response, name)));
    return operation;
  }

  /** springdoc calls only the method with components. */
  @Override
  public Operation customize(Operation operation, HandlerMethod handler) {
    return operation;
  }
}
