package io.varve.web.openapi;

import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.examples.Example;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.varve.model.api.ErrorCode;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springdoc.core.customizers.OperationCustomizer;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.method.HandlerMethod;

/** Gives every operation the responses that its {@link ApiErrors} name, one for each status. */
@Component
record ErrorResponses(ProblemCatalog problems) implements OperationCustomizer {
  static final String PROBLEM_JSON = "application/problem+json";

  private static final String PROBLEM = "#/components/schemas/Problem";

  /** An error code in a description that {@link #describe} has written. */
  private static final Pattern CODE = Pattern.compile("`([A-Z_]+)`: ");

  /** Errors that every operation may return. */
  static final Set<ErrorCode> COMMON =
      Set.copyOf(
          EnumSet.of(
              ErrorCode.MALFORMED_REQUEST,
              ErrorCode.UNAUTHENTICATED,
              ErrorCode.FORBIDDEN,
              ErrorCode.NOT_ACCEPTABLE,
              ErrorCode.TOO_MANY_REQUESTS,
              ErrorCode.INTERNAL_ERROR,
              ErrorCode.STORAGE_CORRUPTED,
              ErrorCode.STORAGE_IO,
              ErrorCode.STORE_UNAVAILABLE,
              ErrorCode.SHUTTING_DOWN));

  private static final Set<ErrorCode> JSON_BODY_ERRORS =
      Set.of(
          ErrorCode.REQUEST_TIMEOUT, ErrorCode.REQUEST_TOO_LARGE, ErrorCode.UNSUPPORTED_MEDIA_TYPE);

  @Override
  public Operation customize(Operation operation, HandlerMethod handler) {
    byStatus(codes(handler.getMethod()))
        .forEach(
            (status, codes) ->
                operation
                    .getResponses()
                    .addApiResponse(Integer.toString(status), toResponse(codes)));
    return operation;
  }

  /** Returns the responses to requests whose path or method belongs to no operation. */
  Map<String, ApiResponse> forUnknownOperations() {
    return Map.of(
        "NotFound", toResponse(List.of(ErrorCode.NOT_FOUND)),
        "MethodNotAllowed", toResponse(List.of(ErrorCode.METHOD_NOT_ALLOWED)));
  }

  /** Replaces the error responses of {@code operation} with references to shared components. */
  static void moveToComponents(Operation operation, Components components) {
    operation
        .getResponses()
        .replaceAll(
            (status, response) -> {
              if (!isError(status)) {
                return response;
              }
              String name = componentName(status, response);
              ApiResponse earlier = components.getResponses().putIfAbsent(name, response);
              if (earlier != null && !earlier.equals(response)) {
                throw new IllegalStateException(
                    "Two different error responses have the name " + name + ".");
              }
              return new ApiResponse().$ref("#/components/responses/" + name);
            });
  }

  /** Returns a name such as {@code Error404-KEY_NOT_FOUND}, with the codes that are not common. */
  private static String componentName(String status, ApiResponse response) {
    String prefix = (response.getContent() == null ? "HeadError" : "Error") + status;
    return CODE.matcher(response.getDescription())
        .results()
        .map(code -> ErrorCode.valueOf(code.group(1)))
        .filter(code -> !COMMON.contains(code))
        .map(code -> "-" + code.name())
        .collect(Collectors.joining("", prefix, ""));
  }

  private static Set<ErrorCode> codes(Method method) {
    Set<ErrorCode> codes = EnumSet.copyOf(COMMON);
    if (Stream.of(method.getParameters()).anyMatch(ErrorResponses::isJsonBody)) {
      codes.addAll(JSON_BODY_ERRORS);
    }
    MergedAnnotations.from(method).stream(ApiErrors.class)
        .forEach(errors -> codes.addAll(List.of(errors.getEnumArray("value", ErrorCode.class))));
    return codes;
  }

  private static boolean isJsonBody(Parameter parameter) {
    return parameter.isAnnotationPresent(RequestBody.class);
  }

  private Map<Integer, List<ErrorCode>> byStatus(Set<ErrorCode> codes) {
    return codes.stream()
        .collect(Collectors.groupingBy(problems::status, TreeMap::new, Collectors.toList()));
  }

  private ApiResponse toResponse(List<ErrorCode> codes) {
    MediaType body = new MediaType().schema(new Schema<>().$ref(PROBLEM));
    codes.forEach(
        code ->
            body.addExamples(
                code.name(), new Example().$ref("#/components/examples/" + code.name())));
    ApiResponse response =
        new ApiResponse()
            .description(describe(codes))
            .content(new Content().addMediaType(PROBLEM_JSON, body));
    if (codes.stream().anyMatch(ErrorResponses::hasRetryAfter)) {
      CommonHeaders.addTo(response, CommonHeaders.RETRY_AFTER);
    }
    if (codes.contains(ErrorCode.UNAUTHENTICATED)) {
      CommonHeaders.addTo(response, CommonHeaders.WWW_AUTHENTICATE);
    }
    if (codes.contains(ErrorCode.PRECONDITION_FAILED)) {
      CommonHeaders.addTo(response, CommonHeaders.ETAG);
    }
    return response;
  }

  /** Describes the codes of a response, for people. */
  static String describe(Collection<ErrorCode> codes) {
    return codes.stream()
        .map(code -> "`" + code.name() + "`: " + code.title())
        .collect(Collectors.joining("; ", "", "."));
  }

  private static boolean hasRetryAfter(ErrorCode code) {
    return switch (code) {
      case JOB_RUNNING,
          IDEMPOTENCY_IN_PROGRESS,
          TOO_MANY_REQUESTS,
          TOO_MANY_TRANSACTIONS,
          STORE_UNAVAILABLE,
          WRITE_STALL,
          SHUTTING_DOWN,
          STORAGE_IO ->
          true;
      default -> false;
    };
  }

  static boolean isError(String status) {
    return status.compareTo("400") >= 0;
  }
}
