package io.varve.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The commands of the runbooks fit every installation, the API and the exported metrics. */
final class RunbookCommandsTest {
  private static final Path RUNBOOKS = Path.of("docs", "monitoring", "runbooks.md");
  private static final Path API = Path.of("docs", "openapi.json");
  private static final Path METRICS = Path.of("docs", "reference", "metrics.md");

  /** Such as {@code call -X POST $VARVE/v1/admin/flush}. */
  private static final Pattern COMMAND =
      Pattern.compile("(?m)^ *call (?<options>[^$\\n]*)\\$(?<path>[A-Z]+/[\\w/.<>-]+)");

  /** A call in a sentence, such as {@code POST /v1/admin/compact}. */
  private static final Pattern CALL = Pattern.compile("`((?:GET|PUT|POST|DELETE) /v1/[^`]+)`");

  private static final Pattern METHOD = Pattern.compile("-X ([A-Z]+)");
  private static final Pattern METRIC = Pattern.compile("varve_[a-z0-9_]+");
  private static final Pattern EXPORTED = Pattern.compile("(?m)^- `(varve_[a-z0-9_]+)`");

  /** Paths that are not part of the API. */
  private static final Set<String> PROBES =
      Set.of("VARVE/livez", "ACTUATOR/health", "ACTUATOR/health/writes", "ACTUATOR/prometheus");

  private static String runbooks = "";

  @BeforeAll
  static void read() throws IOException {
    runbooks = Files.readString(RUNBOOKS);
  }

  /** Ports and tokens depend on the installation, so only the introduction names them. */
  @Test
  void sections_nameNoAddress() {
    assertThat(runbooks.substring(runbooks.indexOf("\n## ")))
        .contains("call $VARVE/", "call $ACTUATOR/")
        .doesNotContain("localhost", "curl ");
  }

  @Test
  void everyCall_isPartOfTheApi() throws IOException {
    List<String> operations = operations();
    List<String> calls = new ArrayList<>(find(CALL, runbooks));
    Matcher command = COMMAND.matcher(runbooks);
    while (command.find()) {
      String path = command.group("path");
      if (!PROBES.contains(path)) {
        calls.add(method(command.group("options")) + " " + path.replace("VARVE/", "/"));
      }
    }
    assertThat(calls)
        .hasSizeGreaterThan(30)
        .allSatisfy(call -> assertThat(operations).as(call).anyMatch(call::matches));
  }

  /** As curl chooses it. */
  private static String method(String options) {
    Matcher given = METHOD.matcher(options);
    if (given.find()) {
      return given.group(1);
    }
    return options.contains("--json") ? "POST" : "GET";
  }

  /** Each operation as a pattern, such as {@code GET /v1/admin/holds/[^/]+}. */
  private static List<String> operations() throws IOException {
    JsonNode api = JsonMapper.builder().build().readTree(Files.readAllBytes(API));
    List<String> operations = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : api.get("paths").properties()) {
      String pattern = path.getKey().replaceAll("\\{[^}]+}", "[^/]+");
      for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        operations.add(operation.getKey().toUpperCase(Locale.ROOT) + " " + pattern);
      }
    }
    return operations;
  }

  /** Commands may name the beginning of a metric, and queries the buckets of a histogram. */
  @Test
  void everyMetric_isExported() throws IOException {
    List<String> exported = find(EXPORTED, Files.readString(METRICS));
    assertThat(METRIC.matcher(runbooks).results().map(MatchResult::group))
        .isNotEmpty()
        .allSatisfy(
            metric ->
                assertThat(exported)
                    .as(metric)
                    .anyMatch(name -> name.startsWith(metric) || metric.equals(name + "_bucket")));
  }

  private static List<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(found -> found.group(1)).toList();
  }
}
