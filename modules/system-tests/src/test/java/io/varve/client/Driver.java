package io.varve.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Makes the calls of {@code clients/scenarios.yaml} with one of the clients. */
interface Driver extends AutoCloseable {
  /** Returns an object with the {@code result} or the {@code error} of a call. */
  JsonNode call(JsonNode step) throws IOException;

  @Override
  void close();

  /** The clients. */
  enum Kind {
    JAVA,
    PYTHON,
    ASYNCIO,
    TYPESCRIPT;

    private static final String SOURCE =
        "\"$ROOT\"/modules/system-tests/src/test/resources/clients/driver";

    Driver start(URI server) throws IOException {
      return switch (this) {
        case JAVA -> new JavaDriver(server);
        case ASYNCIO -> process(ClientProject.PYTHON, "exec python " + SOURCE + ".py", server);
        case PYTHON ->
            process(
                ClientProject.PYTHON,
                "PYTHONPATH=\"$ROOT/modules/python\" exec python -c 'import hatch_build, sys;"
                    + " exec(hatch_build.to_blocking(open(sys.argv[1]).read()))' "
                    + SOURCE
                    + ".py",
                server);
        case TYPESCRIPT ->
            process(
                ClientProject.TYPESCRIPT, "cp " + SOURCE + ".ts .; exec node driver.ts", server);
      };
    }
  }

  private static Driver process(ClientProject project, String script, URI server)
      throws IOException {
    Process process =
        project
            .installed()
            .shell(script, Map.of("VARVE_URL", server.toString()))
            .redirectError(
                ProcessBuilder.Redirect.appendTo(
                    project.directory().resolve("driver.log").toFile()))
            .start();
    return new Driver() {
      @Override
      public JsonNode call(JsonNode step) throws IOException {
        // Node.js would also end the line at U+2028.
        String ascii =
            JsonMapper.shared()
                .writer()
                .with(JsonWriteFeature.ESCAPE_NON_ASCII)
                .writeValueAsString(step);
        process.outputWriter(UTF_8).append(ascii).append('\n').flush();
        String line = process.inputReader(UTF_8).readLine();
        return JsonMapper.shared()
            .readTree(
                Objects.requireNonNull(line, () -> "See driver.log in " + project.directory()));
      }

      @Override
      public void close() {
        process.destroyForcibly().onExit().join();
      }
    };
  }
}
