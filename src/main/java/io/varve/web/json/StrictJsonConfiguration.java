package io.varve.web.json;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.varve.model.LimitErrors;
import io.varve.model.api.ErrorCode;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.type.LogicalType;

/**
 * Provides the JSON mapper of the API, instead of Spring Boot's mapper, which {@code
 * spring.jackson.*} would change. The mapper is strict, so that a client's mistake is refused
 * rather than misinterpreted. Responses omit fields that are null, unless a record says otherwise.
 */
@Configuration(proxyBeanMethods = false)
final class StrictJsonConfiguration {
  /**
   * Makes the parser count tokens for {@link BudgetedJsonReader}, and limits the strings that the
   * parser keeps in the heap. The limit does not apply to keys and values, which {@link
   * Utf8StringCollector} receives in parts.
   */
  private static final class Constraints extends StreamReadConstraints {
    private static final long serialVersionUID = 1;
    private static final int MAX_STRING_CHARS = 1 << 20;

    Constraints() {
      super(
          DEFAULT_MAX_DEPTH,
          DEFAULT_MAX_DOC_LEN,
          /* maxTokenCount= */ Long.MAX_VALUE,
          DEFAULT_MAX_NUM_LEN,
          /* maxStringLen= */ Integer.MAX_VALUE,
          DEFAULT_MAX_NAME_LEN);
    }

    @Override
    public void validateStringLength(int length) {
      if (length > MAX_STRING_CHARS) {
        throw LimitErrors.tooLarge(
            ErrorCode.REQUEST_TOO_LARGE,
            "A JSON string other than a stored value",
            "characters long or more",
            MAX_STRING_CHARS,
            length);
      }
    }
  }

  @Bean
  JsonMapper jsonMapper() {
    return JsonMapper.builder(
            JsonFactory.builder().streamReadConstraints(new Constraints()).build())
        .changeDefaultPropertyInclusion(
            fields -> fields.withValueInclusion(JsonInclude.Include.NON_NULL))
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .enable(
            DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
            DeserializationFeature.FAIL_ON_TRAILING_TOKENS,
            DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
        .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
        .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
        .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
        .withCoercionConfig(
            LogicalType.Textual,
            texts ->
                texts
                    .setCoercion(CoercionInputShape.Boolean, CoercionAction.Fail)
                    .setCoercion(CoercionInputShape.Integer, CoercionAction.Fail)
                    .setCoercion(CoercionInputShape.Float, CoercionAction.Fail))
        .build();
  }

  /** The writer of responses. It leaves the flush and the close to the owner of the stream. */
  @Bean
  ObjectWriter responseWriter(JsonMapper json) {
    return json.writer()
        .withoutFeatures(
            StreamWriteFeature.AUTO_CLOSE_TARGET, StreamWriteFeature.FLUSH_PASSED_TO_STREAM);
  }
}
