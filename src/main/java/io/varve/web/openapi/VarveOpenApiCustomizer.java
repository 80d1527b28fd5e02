package io.varve.web.openapi;

import io.swagger.v3.core.converter.ModelConverters;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem;
import io.swagger.v3.oas.models.Paths;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.parameters.Parameter;
import io.swagger.v3.oas.models.parameters.PathParameter;
import io.swagger.v3.oas.models.parameters.RequestBody;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.swagger.v3.oas.models.responses.ApiResponses;
import io.swagger.v3.oas.models.servers.Server;
import io.swagger.v3.oas.models.tags.Tag;
import jakarta.servlet.ServletContext;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springdoc.core.customizers.OpenApiCustomizer;
import org.springframework.stereotype.Component;

/** Completes the document: adds the parts common to all operations, fixes paths, and sorts. */
@Component
record VarveOpenApiCustomizer(
    ProblemCatalog problems, ErrorResponses errors, ServletContext servlets)
    implements OpenApiCustomizer {
  /** The end of a pattern that matches any rest of a path, slashes included. */
  private static final String REST = "/**";

  /** The end of a pattern that matches any non-empty rest of a path. */
  private static final String PART_AND_REST = "/{part}" + REST;

  /** The name of the key in a path; springdoc cannot see it in the pattern. */
  private static final String KEY_NAME = "key";

  private static final String BASE64_PATH = "-b64/";

  private static final String NDJSON = "application/x-ndjson";

  private static final Parameter KEY =
      key(
          """
          The key in UTF-8, percent-encoded where a path requires it. It may contain slashes, \
          plain or encoded as `%2F`, which mean the same. Keys that are ambiguous in a path get \
          `KEY_NOT_PATH_SAFE`: those with empty segments, segments of dots, semicolons, zero \
          bytes, or bytes that are not UTF-8, encoded or not. The path whose name ends in `-b64` \
          accepts every key.\
          """,
          "users/42");

  private static final Parameter BASE64_KEY =
      key("The key, which may consist of any bytes, in base64url without padding.", "dXNlcnMvNDI");

  /** The suffix that springdoc adds to the id of an operation that has several paths or methods. */
  private static final Pattern COUNTER = Pattern.compile("_[0-9]+$");

  @Override
  public void customise(OpenAPI document) {
    String basePath = servlets.getContextPath().isEmpty() ? "/" : servlets.getContextPath();
    document.servers(List.of(new Server().url(basePath).description("This server")));
    Components components = document.getComponents();
    ModelConverters.getInstance(true)
        .readAllAsResolvedSchema(problems.schema())
        .referencedSchemas
        .forEach(components::addSchemas);
    components.setSchemas(new TreeMap<>(components.getSchemas()));
    components.setHeaders(CommonHeaders.components());
    components.setResponses(new TreeMap<>());
    components.setExamples(new TreeMap<>());
    errors.addUnknownOperations(components);
    document.setPaths(paths(document.getPaths()));
    document
        .getPaths()
        .forEach(
            (path, item) ->
                item.readOperationsMap()
                    .forEach((method, one) -> finish(path, method, one, components)));
    document.getTags().sort(Comparator.comparing(Tag::getName));
  }

  private static Paths paths(Paths patterns) {
    Map<String, PathItem> sorted = new TreeMap<>();
    patterns.forEach(
        (pattern, item) -> {
          if (!isEmptyKeyPattern(item, patterns.get(pattern + REST))) {
            sorted.put(
                pattern.endsWith(REST)
                    ? pattern.replace(PART_AND_REST, REST).replace(REST, "/{" + KEY_NAME + "}")
                    : pattern,
                item);
          }
        });
    Paths paths = new Paths();
    paths.putAll(sorted);
    return paths;
  }

  /** Whether a pattern matches only an empty key. Each key path has such a second pattern. */
  private static boolean isEmptyKeyPattern(PathItem item, @Nullable PathItem withKey) {
    return withKey != null && id(item.getGet()).equals(id(withKey.getGet()));
  }

  private static String id(Operation operation) {
    return COUNTER.matcher(operation.getOperationId()).replaceFirst("");
  }

  private void finish(
      String path, PathItem.HttpMethod method, Operation operation, Components components) {
    boolean isBase64 = path.contains(BASE64_PATH);
    boolean isHead = method == PathItem.HttpMethod.HEAD;
    operation.setOperationId(id(operation));
    if (operation.getParameters() != null) {
      operation.getParameters().forEach(VarveOpenApiCustomizer::complete);
    }
    if (path.endsWith("/{" + KEY_NAME + "}")) {
      operation.getParameters().addFirst(isBase64 ? BASE64_KEY : KEY);
    }
    if (isBase64) {
      operation.setOperationId(operation.getOperationId() + "Base64");
      operation.setSummary(operation.getSummary() + ", with the key in base64url");
    }
    if (isHead) {
      toHead(operation);
    }
    linesAsBytes(operation);
    operation.getResponses().values().forEach(CommonHeaders::complete);
    errors.addTo(operation, components, isBase64, isHead);
    ApiResponses sorted = new ApiResponses();
    sorted.putAll(new TreeMap<>(operation.getResponses()));
    operation.setResponses(sorted);
  }

  /**
   * Describes a body of many lines as bytes, because a generated client would otherwise read and
   * write a single JSON value. An extension of the media type gives the schema of a line.
   */
  private static void linesAsBytes(Operation operation) {
    Stream.concat(
            Stream.ofNullable(operation.getRequestBody()).map(RequestBody::getContent),
            operation.getResponses().values().stream().map(ApiResponse::getContent))
        .filter(Objects::nonNull)
        .map(content -> content.get(NDJSON))
        .filter(Objects::nonNull)
        .forEach(
            lines -> {
              Schema<?> bytes = new JsonSchema().types(Set.of("string")).format("binary");
              bytes.setDescription("JSON values, one per line. `x-line` is the schema of a line.");
              bytes.addExtension("x-line", lines.getSchema());
              lines.setSchema(bytes);
            });
    // Generated Python clients write JSON where the name of a media type contains "json".
    if (operation.getRequestBody() != null) {
      Content taken = operation.getRequestBody().getContent();
      MediaType lines = taken.remove(NDJSON);
      if (lines != null) {
        taken.addMediaType("application/octet-stream", lines);
      }
    }
  }

  /** Fills in the defaults of a parameter: a string in the query, unless annotated otherwise. */
  private static void complete(Parameter parameter) {
    if (parameter.getIn() == null) {
      parameter.setIn(ParameterIn.QUERY.toString());
    }
    if (parameter.getIn().equals(ParameterIn.PATH.toString())) {
      parameter.setRequired(true);
    }
    if (parameter.getSchema() == null) {
      parameter.setSchema(new JsonSchema().types(Set.of("string")));
    }
  }

  /** Turns a copy of a GET operation into a HEAD operation, whose responses have no bodies. */
  private static void toHead(Operation operation) {
    operation.setOperationId(operation.getOperationId().replaceFirst("^get", "head"));
    operation.setSummary(operation.getSummary() + ", headers only");
    operation.getResponses().values().forEach(response -> response.setContent(null));
  }

  private static Parameter key(String description, String example) {
    return new PathParameter()
        .name(KEY_NAME)
        .description(description)
        .schema(new JsonSchema().types(Set.of("string")).minLength(1))
        .example(example);
  }
}
