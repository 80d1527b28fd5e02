package io.varve.web.openapi;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.swagger.v3.core.converter.AnnotatedType;
import io.swagger.v3.core.converter.ModelConverter;
import io.swagger.v3.core.converter.ModelConverterContext;
import io.swagger.v3.core.util.Json;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.media.Schema;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Completes the schemas of our records with their {@link Doc}s, and derives which properties are
 * required: all components that are not {@code @Nullable}. A nullable component is left out when it
 * is null. In a record that writes every component, a nullable component is required too, and may
 * be null.
 */
@Component
final class RecordSchemas implements ModelConverter {
  @Override
  public @Nullable Schema<?> resolve(
      AnnotatedType type, ModelConverterContext context, Iterator<ModelConverter> chain) {
    if (!chain.hasNext()) {
      return null;
    }
    Schema<?> resolved = chain.next().resolve(type, context, chain);
    Class<?> raw = Json.mapper().constructType(type.getType()).getRawClass();
    if (resolved != null && raw.isRecord()) {
      Schema<?> model =
          resolved.get$ref() == null ? resolved : context.getDefinedModels().get(name(resolved));
      if (model != null && model.getProperties() != null) {
        complete(model, raw);
      }
    }
    return resolved;
  }

  private static String name(Schema<?> reference) {
    String path = reference.get$ref();
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static void complete(Schema<?> model, Class<?> type) {
    boolean writesNull =
        type.isAnnotationPresent(JsonInclude.class)
            && type.getAnnotation(JsonInclude.class).value() == JsonInclude.Include.ALWAYS;
    Set<String> required =
        new TreeSet<>(Objects.requireNonNullElse(model.getRequired(), List.of()));
    for (RecordComponent component : type.getRecordComponents()) {
      // List the properties in the order of their declaration.
      Schema<?> property = model.getProperties().remove(component.getName());
      if (property != null) {
        model.addProperty(component.getName(), describe(property, component));
      }
      if (component.getType() == Duration.class) {
        model.getProperties().computeIfPresent(component.getName(), (_, d) -> isoDuration(d));
      }
      boolean isNullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
      if (!isNullable || writesNull || component.isAnnotationPresent(Doc.Required.class)) {
        required.add(component.getName());
      }
      if (isNullable && writesNull) {
        model.getProperties().computeIfPresent(component.getName(), (_, schema) -> orNull(schema));
      }
    }
    model.setRequired(model.getProperties().keySet().stream().filter(required::contains).toList());
  }

  private static Schema<?> describe(Schema<?> property, RecordComponent component) {
    var declared =
        component.getAccessor().getAnnotation(io.swagger.v3.oas.annotations.media.Schema.class);
    if (declared != null && !declared.description().isEmpty()) {
      return property; // a layer below this package has no @Doc
    }
    String description = CommonFields.description(component);
    if (description != null) {
      property.setDescription(description);
    }
    String example = CommonFields.example(component);
    if (example != null) {
      boolean isText = property.get$ref() != null || property.getTypes().contains("string");
      property.setExample(isText ? example : JsonMapper.shared().readValue(example, Object.class));
    }
    return property;
  }

  /**
   * Describes a duration by a pattern, because the OpenAPI format "duration" does not allow
   * fractions of a second, which ISO 8601 and this API do allow.
   */
  private static Schema<?> isoDuration(Schema<?> duration) {
    duration.setFormat(null);
    duration.setPattern("^PT[0-9.HMS]+$");
    return duration;
  }

  private static Schema<?> orNull(Schema<?> schema) {
    if (schema.getAnyOf() != null) {
      return schema;
    }
    Schema<?> either = new JsonSchema().description(schema.getDescription());
    schema.setDescription(null);
    either.setAnyOf(List.of(schema, new JsonSchema().types(Set.of("null"))));
    return either;
  }
}
