package io.varve.web.openapi;

import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.examples.Example;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.varve.model.api.ErrorCode;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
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
  private static final String PROBLEM_JSON = "application/problem+json";

  private static final String PROBLEM = "#/components/schemas/Problem";

  /** The extension in which an operation keeps its error codes until {@link #addTo}. */
  private static final String CODES = "x-error-codes";

  /** Errors that every operation may return. */
  private static final Set<ErrorCode> COMMON =
      Set.of(
          ErrorCode.MALFORMED_REQUEST,
          ErrorCode.UNAUTHENTICATED,
          ErrorCode.FORBIDDEN,
          ErrorCode.NOT_ACCEPTABLE,
          ErrorCode.TOO_MANY_REQUESTS,
          ErrorCode.INTERNAL_ERROR,
          ErrorCode.STORAGE_CORRUPTED,
          ErrorCode.STORAGE_IO,
          ErrorCode.STORE_UNAVAILABLE,
          ErrorCode.SHUTTING_DOWN);

  private static final Set<ErrorCode> JSON_BODY_ERRORS =
      Set.of(
          ErrorCode.REQUEST_TIMEOUT, ErrorCode.REQUEST_TOO_LARGE, ErrorCode.UNSUPPORTED_MEDIA_TYPE);

  @Override
  public Operation customize(Operation operation, HandlerMethod handler) {
    Set<ErrorCode> codes = codesOf(operation);
    if (Stream.of(handler.getMethodParameters())
        .anyMatch(one -> one.hasParameterAnnotation(RequestBody.class))) {
      codes.addAll(JSON_BODY_ERRORS);
    }
    MergedAnnotations.from(handler.getMethod()).stream(ApiErrors.class)
        .forEach(errors -> codes.addAll(List.of(errors.getEnumArray("value", ErrorCode.class))));
    operation.addExtension(CODES, codes.toArray(ErrorCode[]::new));
    return operation;
  }

  /** Returns the errors of an operation so far. It has a handler for each of its media types. */
  private static Set<ErrorCode> codesOf(Operation operation) {
    Set<ErrorCode> codes = EnumSet.copyOf(COMMON);
    if (operation.getExtensions() != null
        && operation.getExtensions().get(CODES) instanceof ErrorCode[] known) {
      codes.addAll(List.of(known));
    }
    return codes;
  }

  /** Adds the responses to requests whose path or method belongs to no operation. */
  void addUnknownOperations(Components components) {
    components.addResponses("NotFound", toResponse(List.of(ErrorCode.NOT_FOUND), components));
    components.addResponses(
        "MethodNotAllowed", toResponse(List.of(ErrorCode.METHOD_NOT_ALLOWED), components));
  }

  /**
   * Adds the error responses of an operation, as references to components with names such as {@code
   * Error404-KEY_NOT_FOUND}.
   */
  void addTo(Operation operation, Components components, boolean isBase64, boolean isHead) {
    Set<ErrorCode> all = codesOf(operation);
    operation.setExtensions(null);
    if (isBase64) {
      all.remove(ErrorCode.KEY_NOT_PATH_SAFE); // these paths can carry every key
    }
    Map<Integer, List<ErrorCode>> byStatus =
        all.stream().collect(Collectors.groupingBy(problems::status));
    byStatus.forEach(
        (status, codes) -> {
          String name =
              codes.stream()
                  .filter(code -> !COMMON.contains(code))
                  .map(code -> "-" + code.name())
                  .collect(Collectors.joining("", (isHead ? "HeadError" : "Error") + status, ""));
          ApiResponse response = toResponse(codes, components);
          components.addResponses(name, isHead ? response.content(null) : response);
          operation
              .getResponses()
              .addApiResponse(
                  status.toString(), new ApiResponse().$ref("#/components/responses/" + name));
        });
  }

  /** Returns the response with these errors, and adds their examples to {@code components}. */
  private ApiResponse toResponse(List<ErrorCode> codes, Components components) {
    MediaType body = new MediaType().schema(new Schema<>().$ref(PROBLEM));
    StringJoiner description = new StringJoiner("; ", "", ".");
    for (ErrorCode code : codes) {
      description.add("`" + code.name() + "`: " + code.title());
      body.addExamples(code.name(), new Example().$ref("#/components/examples/" + code.name()));
      components
          .getExamples()
          .computeIfAbsent(
              code.name(), _ -> new Example().summary(code.title()).value(problems.example(code)));
    }
    ApiResponse response =
        new ApiResponse()
            .description(description.toString())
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
    CommonHeaders.complete(response);
    return response;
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
}
