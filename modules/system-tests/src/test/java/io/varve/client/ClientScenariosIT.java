package io.varve.client;

import static io.varve.ServerProcess.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.UnreliableProxy;
import io.varve.UnreliableProxy.Fault;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The three clients, as they are published, against one suite of scenarios. */
@Tag("system")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ClientScenariosIT {
  private static final Path FILE =
      Path.of("modules/system-tests/src/test/resources/clients/scenarios.yaml");
  private static final long SEED = Long.getLong("varve.seed", 98);

  private final JsonNode scenarios =
      JsonMapper.shared().valueToTree(new Yaml().load(Files.readString(FILE)));
  @AutoClose private final ServerProcess server;
  private final URI uri;

  ClientScenariosIT(@TempDir Path directory) throws IOException {
    server = ServerProcess.start(directory, "server", List.of("-Xmx256m"));
    uri = URI.create("http://127.0.0.1:" + server.port());
  }

  Stream<Arguments> everyScenarioOfEveryClient() {
    return Stream.of(Driver.Kind.values())
        .flatMap(
            kind ->
                scenarios.propertyNames().stream()
                    .filter(
                        name ->
                            !scenarios.get(name).at("/0/except").asString("").equals(kind.name()))
                    .map(name -> Arguments.of(kind, name)));
  }

  @ParameterizedTest
  @MethodSource("everyScenarioOfEveryClient")
  void scenario_passesThroughAnUnreliableProxy(Driver.Kind kind, String name) throws IOException {
    EnumSet<Fault> faults = EnumSet.complementOf(EnumSet.of(Fault.HOLD));
    String prefix = kind + "/" + UUID.randomUUID() + "/";
    Map<String, JsonNode> named = new HashMap<>();
    int frames = 0;
    try (var proxy =
            new UnreliableProxy(List.of(server.port()), faults, 5, SEED + name.hashCode());
        Driver client = kind.start(proxy.uri());
        Driver direct = new JavaDriver(uri)) {
      for (JsonNode written : scenarios.get(name)) {
        if (written.has("call")) {
          ObjectNode step = resolve(written, prefix, named);
          Driver driver = step.has("direct") ? direct : client;
          awaitFrames(client, proxy);
          int before = proxy.sentFrames();
          if (step.has("eventually")) {
            await().atMost(PATIENCE).untilAsserted(() -> run(driver, step));
          } else {
            named.put(step.path("as").asString(""), run(driver, step));
          }
          frames += proxy.sentFrames() - before;
        }
      }
    }
    assertThat(frames).as("the frames of the steps").isPositive();
  }

  /**
   * Reads until the client has a WebSocket. It has none at first, and none after many of the
   * faults.
   */
  private static void awaitFrames(Driver client, UnreliableProxy proxy) {
    JsonNode get = JsonMapper.shared().createObjectNode().put("call", "get").put("key", "none");
    int before = proxy.answeredFrames();
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> client.call(get).has("result") && proxy.answeredFrames() > before);
  }

  @Tag("smoke")
  @ParameterizedTest
  @EnumSource(Driver.Kind.class)
  void writes_areAppliedOnce(Driver.Kind kind) throws IOException {
    scenario_passesThroughAnUnreliableProxy(kind, "writesAreAppliedOnce");
  }

  private static ObjectNode resolve(JsonNode step, String prefix, Map<String, JsonNode> named) {
    String json = step.toString().replace("\"~", '"' + prefix);
    for (Map.Entry<String, JsonNode> each : named.entrySet()) {
      json = json.replace("\"$" + each.getKey() + '"', each.getValue().toString());
    }
    return JsonMapper.shared().readTree(json).asObject();
  }

  private static JsonNode run(Driver driver, ObjectNode step) throws IOException {
    JsonNode call =
        step.deepCopy().without(List.of("result", "error", "as", "direct", "eventually"));
    JsonNode reply = JsonMapper.shared().readTree(driver.call(call).toString());
    assertThat(reply.path("error")).as("%s", step).isEqualTo(step.path("error"));
    if (step.has("result")) {
      assertThat(reply.path("result")).as("%s", step).isEqualTo(step.path("result"));
    }
    return reply.path("result");
  }

  @Tag("smoke")
  @ParameterizedTest
  @EnumSource(names = {"PYTHON", "NEWEST_PYTHON"})
  void python_passesItsOwnTests(ClientProject project) throws IOException {
    assertThat(run(project, "python -m unittest discover \"$ROOT/modules/python/tests\""))
        .containsPattern("Ran [1-9]\\d* tests");
  }

  @Tag("smoke")
  @Test
  void typescript_passesItsOwnTests_andHasItsTypes() throws IOException {
    String script =
        """
        source="$ROOT/modules/typescript"
        cp "$source"/test/*.test.ts "$ROOT/docs/examples/service/service.ts" .
        "$source/node_modules/.bin/tsc" --noEmit --strict --module nodenext --target esnext \\
          --typeRoots "$source/node_modules/@types" --types node ./*.test.ts service.ts
        node --test --test-reporter=tap ./*.test.ts
        """;
    assertThat(run(ClientProject.TYPESCRIPT, script)).containsPattern("# pass [1-9]");
  }

  @ParameterizedTest
  @EnumSource(ClientProject.class)
  void readme_runs(ClientProject project) throws IOException {
    String script =
        project != ClientProject.TYPESCRIPT
            ? "sed -n '/^```python/,/^```$/{/^```/!p}' \"$ROOT/modules/python/README.md\" | sed"
                + " \"s,http://localhost:8080,$VARVE_URL,\" | python -"
            : "sed -n '/^```ts/,/^```$/{/^```/!p}' \"$ROOT/modules/typescript/README.md\" | sed"
                + " \"s,http://localhost:8080,$VARVE_URL,\" >readme.ts; node readme.ts";
    assertThat(run(project, script)).contains("limit is 100");
  }

  /**
   * The repository has the files of the working tree, so that a change counts before its commit.
   */
  @ParameterizedTest
  @EnumSource(names = {"PYTHON", "TYPESCRIPT"})
  void package_installsFromAGitUrl_withItsLicense(ClientProject project, @TempDir Path outside)
      throws IOException {
    String repository =
        """
        git init -q "$OUTSIDE/varve"
        (cd "$ROOT" && git ls-files -zco --exclude-standard modules/python modules/typescript .gitignore package.json LICENSE |
          xargs -0 cp --parents -t "$OUTSIDE/varve")
        cd "$OUTSIDE"
        git -C varve add .
        git -C varve -c user.name=test -c user.email=test@localhost commit -qm test
        mkdir app && cd app
        """;
    String python =
        """
        pip install -q --no-index --no-build-isolation --no-deps --target . \\
          "git+file://$OUTSIDE/varve#subdirectory=modules/python"
        cmp varve_client-*.dist-info/licenses/LICENSE "$ROOT/LICENSE"
        python -c 'import varve; print(varve.__file__, varve.Client().count("none/"))'
        """;
    String typescript =
        """
        echo '{"type":"module"}' >package.json
        npm install --prefer-offline --no-audit "git+file://$OUTSIDE/varve"
        cmp node_modules/varve/LICENSE "$ROOT/LICENSE"
        cmp "$ROOT/target/clients/typescript/node_modules/varve/LICENSE" "$ROOT/LICENSE"
        node -e 'import {Client} from "varve";
          console.log(import.meta.resolve("varve"), await new Client().count({prefix: "none/"}))'
        """;
    String script = repository + (project == ClientProject.PYTHON ? python : typescript);
    var variables = Map.of("VARVE_URL", uri.toString(), "OUTSIDE", outside.toString());
    assertThat(project.installed().run(script, variables)).containsPattern("/app/\\S+ 0\n");
  }

  private String run(ClientProject project, String script) throws IOException {
    return project.installed().run(script, Map.of("VARVE_URL", uri.toString()));
  }
}
