package io.varve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.etcd.compatibility.Program;
import io.varve.libraries.UserProject;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;
import org.springframework.boot.SpringBootVersion;
import org.w3c.dom.Document;

/**
 * Runs {@code packaging/release}, and installs Varve from the resulting files alone, as a user with
 * an empty home directory and an empty Maven repository.
 */
@Tag("lab")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ReleaseLabIT {
  private static final String VERSION = System.getProperty("varve.version");
  private static final String URL = "https://example.com/varve";
  private static final String IMAGE_NAME = "registry.example.com/release/varve";
  private static final String IMAGE = IMAGE_NAME + ':' + VERSION;
  private static final String WHEEL =
      "varve_client-" + VERSION.replace("-SNAPSHOT", ".dev0") + "-py3-none-any.whl";
  private static final String NPM_ARCHIVE = "varve-npm-" + VERSION + ".tgz";
  private static final String SITE = "varve-site-" + VERSION;
  private static final String KEY = "publisher@example.com";
  private static final List<String> LIBRARIES =
      List.of(
          "varve-client",
          "varve-core",
          "varve-spring-boot-starter",
          "varve-test-server",
          "varve-testcontainers");
  private static final Path PROJECT =
      Path.of("modules/system-tests/src/test/resources/release-project");
  private static final Duration PATIENCE = Duration.ofMinutes(30);
  private static final String TIME = "[0-9-]{10}T[0-9:.]+Z";

  /** A command of the README, and the lines that it prints. */
  private static final Pattern STORY_STEP =
      Pattern.compile("(?m)^\\$ (varve .*)\n((?:[^$`].*\n)*)");

  private final String helm = Program.find("target/api-server/bin/helm", "helm");
  private final String docker = Program.find("docker");
  private final String gpg = Program.find("gpg");
  private final Path directory;
  private final Path release;
  private final Path keyring;
  private final Path home;
  private final Path bundle;

  ReleaseLabIT(@TempDir Path directory) throws IOException {
    this.directory = directory;
    release = directory.resolve("the release");
    keyring = directory.resolve("keyring");
    home = Files.createDirectory(directory.resolve("home"));
    bundle = Files.createDirectory(directory.resolve("bundle"));
  }

  @BeforeAll
  void buildRelease() throws Exception {
    run("mkdir", "-m", "700", keyring.toString());
    run(gpg, "--batch", "--passphrase", "", "--quick-generate-key", KEY, "ed25519", "sign");
    List<String> command = new ArrayList<>(List.of("env", "GNUPGHOME=" + keyring));
    command.add("PATH=" + Path.of(helm).getParent() + File.pathSeparator + System.getenv("PATH"));
    // packaging/image/base-images makes these two images where no registry can be reached.
    if (!run(docker, "images", "--quiet", "varve-jdk:25").isEmpty()) {
      command.addAll(List.of("BUILD_IMAGE=varve-jdk:25", "RUNTIME_IMAGE=varve-debian:12"));
    }
    command.addAll(List.of("packaging/release", "--url", URL, "--image", IMAGE_NAME));
    command.addAll(List.of("--sign", KEY, release.toString()));
    run(new ProcessBuilder(command));

    // The engine must get the image from the file, and not keep it from the build.
    run(docker, "rmi", IMAGE);
    assertThat(run(docker, "load", "--input", file(imageFile()))).contains(IMAGE);
    String jar = System.getProperty("java.home") + "/bin/jar";
    runIn(bundle, jar, "--extract", "--file", file("varve-maven-" + VERSION + ".zip"));
  }

  @AfterAll
  void cleanUp() throws Exception {
    run("gpgconf", "--kill", "gpg-agent");
    run(docker, "rmi", "--force", IMAGE);
  }

  @Test
  void checksums_coverEveryFile_andAreSigned() throws Exception {
    List<String> files =
        List.of(
            "varve-" + VERSION + ".jar",
            "varve-" + VERSION + ".tar.gz",
            "varve-chart-" + VERSION + ".tgz",
            "varve-maven-" + VERSION + ".zip",
            WHEEL,
            NPM_ARCHIVE,
            SITE + ".tar.gz",
            imageFile());
    assertThat(runIn(release, "sha256sum", "--check", "--strict", "SHA256SUMS").lines())
        .containsExactlyInAnyOrderElementsOf(files.stream().map(name -> name + ": OK").toList());
    assertThat(list(release))
        .filteredOn(name -> !files.contains(name))
        .containsExactly("SHA256SUMS", "SHA256SUMS.asc");
    run(gpg, "--verify", file("SHA256SUMS.asc"), file("SHA256SUMS"));
  }

  @Test
  void archive_runsTheStoryOfTheReadme() throws Exception {
    run("tar", "-xzf", file("varve-" + VERSION + ".tar.gz"));
    String varve = home.resolve("varve-" + VERSION + "/bin/varve").toString();
    try (ServerProcess server = ServerProcess.run(home, "server", asUser(varve, "serve"))) {
      String url = "VARVE_URL=http://127.0.0.1:" + server.awaitStarted().port();
      String path = "PATH=" + Path.of(varve).getParent() + ':' + System.getenv("PATH");
      List<MatchResult> story =
          STORY_STEP.matcher(Files.readString(Path.of("README.md"))).results().toList();
      assertThat(story).anyMatch(step -> step.group(1).startsWith("varve revert"));
      for (MatchResult step : story) {
        assertThat(run("env", url, path, "sh", "-c", step.group(1)).replaceAll(TIME, ""))
            .as(step.group(1))
            .isEqualTo(step.group(2).strip().replaceAll(TIME, ""));
      }
      assertThat(run("env", url, varve, "status").lines()).contains("version: " + VERSION);
      server.terminate();
      assertThat(server.awaitExit()).isZero();
    }
  }

  @Test
  void wheel_installsAWorkingClient() throws Exception {
    String python = Program.find("target/python/bin/python3", "python3");
    // The packages of that Python provide httpx and websockets.
    run(python, "-m", "venv", "--system-site-packages", "venv");
    run("venv/bin/pip", "install", "--no-index", file(WHEEL));
    String program =
        """
        import varve
        with varve.Client() as client:
            client.put("greeting", "hello")
            print(client.get("greeting").text)
        """;
    assertThat(runWithServer("venv/bin/python", "-c", program)).isEqualTo("hello");
  }

  @Test
  void npmArchive_installsAWorkingClient() throws Exception {
    String node = Program.find("target/node/bin/node", "node");
    String npm = Program.find("target/node/bin/npm", "npm");
    Files.writeString(home.resolve("package.json"), "{}");
    run(node, npm, "install", "--prefer-offline", "--no-audit", file(NPM_ARCHIVE));
    String program =
        """
        import { Client } from 'varve';
        const client = new Client();
        await client.put('greeting', 'hello');
        console.log((await client.get('greeting')).text());
        client.close();
        """;
    assertThat(runWithServer(node, "--input-type=module", "--eval", program)).isEqualTo("hello");
    assertThat(home.resolve("node_modules/varve/dist/index.d.ts")).isNotEmptyFile();
  }

  /** Runs a client against the jar of the release, with an empty store. */
  private String runWithServer(String... client) throws Exception {
    String java = System.getProperty("java.home") + "/bin/java";
    List<String> serve = asUser(java, "-jar", file("varve-" + VERSION + ".jar"));
    try (var server =
        ServerProcess.run(Files.createTempDirectory(home, "store"), "server", serve)) {
      String url = "VARVE_URL=http://127.0.0.1:" + server.awaitStarted().port();
      return run(
          Stream.concat(Stream.of("env", "no_proxy=127.0.0.1", url), Stream.of(client))
              .toArray(String[]::new));
    }
  }

  @Test
  void site_hasTheManualAndItsSearchIndex() throws Exception {
    run("tar", "-xzf", file(SITE + ".tar.gz"));
    Path site = home.resolve(SITE);
    String page = "start/configuration.html";
    assertThat(Files.readString(site.resolve("index.html"))).contains(page);
    assertThat(Files.readString(site.resolve(page))).contains(VERSION);
    assertThat(Files.readString(site.resolve("search/search_index.json"))).contains(page);
  }

  @Test
  void image_passesItsSmokeTest() throws Exception {
    String label = "{{index .Config.Labels \"org.opencontainers.image.version\"}}";
    assertThat(run(docker, "image", "inspect", "--format", label, IMAGE)).isEqualTo(VERSION);
    String container = "varve-release-" + ProcessHandle.current().pid();
    String anonymous = "VARVE_SECURITY_ALLOWANONYMOUS=true";
    run(docker, "run", "--detach", "--pull=never", "--name", container, "--env", anonymous, IMAGE);
    try {
      String url = "http://127.0.0.1:8080";
      await()
          .atMost(ServerProcess.PATIENCE)
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(() -> run(docker, "exec", container, "curl", "--fail", url + "/readyz"));
      run(docker, "exec", container, "smoke-test", url);
    } finally {
      run(docker, "rm", "--force", "--volumes", container);
    }
  }

  @Test
  void chart_passesLint_andUsesTheImage() throws Exception {
    String chart = file("varve-chart-" + VERSION + ".tgz");
    run(helm, "lint", "--strict", chart);
    assertThat(run(helm, "template", "varve", chart).lines().map(String::strip))
        .filteredOn(line -> line.matches("(- )?image: .*"))
        .isNotEmpty()
        .allMatch(line -> line.replace("\"", "").endsWith("image: " + IMAGE));
  }

  @Test
  void libraries_workInAProject_withAnEmptyRepository() throws Exception {
    Path project = home.resolve("project");
    for (Path source : UserProject.files(PROJECT)) {
      Path copy = project.resolve(PROJECT.relativize(source));
      Files.createDirectories(copy.getParent());
      Files.writeString(
          copy,
          Files.readString(source)
              .replace("{{spring-boot}}", SpringBootVersion.getVersion())
              .replace("{{repository}}", bundle.toUri().toString())
              .replace("{{version}}", VERSION)
              .replace("{{image}}", IMAGE));
    }
    String output =
        runIn(
            project,
            "env",
            "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -Duser.home=" + home,
            System.getProperty("varve.maven.home") + "/bin/mvn",
            "--batch-mode",
            "-Dmaven.repo.local.tail=" + cacheWithoutVarve(),
            "-DargLine=-XX:TieredStopAtLevel=1 -Duser.home=" + home,
            "test");

    assertThat(output).contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
    assertThat(list(home.resolve(".m2/repository/io/varve"))).isEqualTo(LIBRARIES);
    for (String library : LIBRARIES) {
      Path jar = artifact(library, ".jar");
      assertThat(home.resolve(".m2/repository").resolve(bundle.relativize(jar)))
          .hasSameBinaryContentAs(jar);
    }
  }

  /** Returns links to the developer's Maven repository, except to the artifacts of Varve. */
  private Path cacheWithoutVarve() throws IOException {
    Path cache = Path.of(System.getProperty("varve.maven.repository"));
    Path links = directory.resolve("cache");
    Files.createDirectories(links.resolve("io"));
    for (String parent : List.of("", "io/")) {
      for (String name : list(cache.resolve(parent))) {
        if (!List.of("io", "io/varve").contains(parent + name)) {
          Files.createSymbolicLink(links.resolve(parent + name), cache.resolve(parent + name));
        }
      }
    }
    return links;
  }

  @Test
  void bundle_hasOnlyTheLibraries() throws IOException {
    assertThat(list(bundle)).containsExactly("io");
    assertThat(list(bundle.resolve("io/varve"))).isEqualTo(LIBRARIES);
    for (String library : LIBRARIES) {
      assertThat(list(bundle.resolve("io/varve").resolve(library))).containsExactly(VERSION);
    }
  }

  @ParameterizedTest
  @FieldSource("LIBRARIES")
  void library_hasTheFilesThatMavenCentralRequires(String library) throws Exception {
    for (String suffix : List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar")) {
      String file = artifact(library, suffix).toString();
      for (String digest : List.of("md5", "sha1")) {
        String checksum = Files.readString(Path.of(file + '.' + digest)).strip();
        assertThat(run(digest + "sum", file)).isEqualTo(checksum + "  " + file);
      }
      run(gpg, "--verify", file + ".asc", file);
    }
    assertThat(list(artifact(library, ".pom").resolveSibling(""))).hasSize(4 * 4);
  }

  @ParameterizedTest
  @FieldSource("LIBRARIES")
  void pom_hasTheMetadataThatMavenCentralRequires_andNoParent(String library) throws Exception {
    Path file = artifact(library, ".pom");
    Document pom = DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile());
    assertThat(text(pom, "groupId")).isEqualTo("io.varve");
    assertThat(text(pom, "artifactId")).isEqualTo(library);
    assertThat(text(pom, "version")).isEqualTo(VERSION);
    assertThat(text(pom, "name")).startsWith("Varve ");
    assertThat(text(pom, "description")).isNotBlank();
    assertThat(text(pom, "url")).isEqualTo(URL);
    assertThat(text(pom, "licenses/license/name")).isEqualTo("Apache-2.0");
    assertThat(text(pom, "developers/developer/name")).contains("Varve");
    assertThat(text(pom, "scm/url")).isEqualTo(URL);
    assertThat(text(pom, "scm/connection")).isEqualTo("scm:git:" + URL + ".git");
    assertThat(file).content().doesNotContain("<parent>", "<scope>test</scope>", "${");
  }

  @ParameterizedTest
  @CsvSource({
    "varve-client, io/varve/client/VarveClient",
    "varve-core, io/varve/embedded/Varve",
    "varve-spring-boot-starter, io/varve/spring/VarveTemplate",
    "varve-testcontainers, io/varve/testcontainers/VarveContainer"
  })
  void library_hasSourcesAndJavadoc(String library, String type) throws IOException {
    assertThat(entries(artifact(library, "-sources.jar"))).contains(type + ".java");
    assertThat(entries(artifact(library, "-javadoc.jar")))
        .anyMatch(name -> name.endsWith(type + ".html"));
  }

  @Test
  void javadocOfCore_showsOnlyThePublicApi() throws IOException {
    assertThat(entries(artifact("varve-core", "-javadoc.jar")))
        .filteredOn(name -> name.matches("io.varve.core/io/varve/.*/[A-Z][^/]*\\.html"))
        .filteredOn(name -> !name.contains("io/varve/embedded/") && !name.contains("/class-use/"))
        .containsExactlyInAnyOrder(
            "io.varve.core/io/varve/model/api/Durability.html",
            "io.varve.core/io/varve/model/api/ErrorCode.html",
            "io.varve.core/io/varve/model/api/StoreException.html");
  }

  private String imageFile() throws Exception {
    String architecture = run(docker, "version", "--format", "{{.Server.Arch}}");
    return "varve-image-" + VERSION + '-' + architecture + ".tar.gz";
  }

  private String file(String name) {
    return release.resolve(name).toString();
  }

  private Path artifact(String library, String suffix) {
    return bundle.resolve(Path.of("io/varve", library, VERSION, library + '-' + VERSION + suffix));
  }

  private static String text(Document pom, String path) throws XPathExpressionException {
    return XPathFactory.newInstance().newXPath().evaluate("/project/" + path, pom);
  }

  private static List<String> list(Path parent) throws IOException {
    try (Stream<Path> files = Files.list(parent)) {
      return files.map(file -> String.valueOf(file.getFileName())).sorted().toList();
    }
  }

  private static List<String> entries(Path jar) throws IOException {
    try (var zip = new ZipFile(jar.toFile())) {
      return zip.stream().map(ZipEntry::getName).toList();
    }
  }

  /** Returns a command that runs with the new home directory, and with none of the developer's. */
  private List<String> asUser(String... command) {
    List<String> line = new ArrayList<>(List.of("env"));
    System.getenv().keySet().stream()
        .filter(name -> name.matches("(HELM|MAVEN|VARVE|XDG)_.*"))
        .forEach(name -> line.add("--unset=" + name));
    line.addAll(List.of("HOME=" + home, "GNUPGHOME=" + keyring));
    line.add("JAVA_HOME=" + System.getProperty("java.home"));
    line.addAll(List.of(command));
    return line;
  }

  private String run(String... command) throws IOException, InterruptedException {
    return runIn(home, command);
  }

  private String runIn(Path where, String... command) throws IOException, InterruptedException {
    return run(new ProcessBuilder(asUser(command)).directory(where.toFile()));
  }

  /** Waits until the command has succeeded, and returns its standard output. */
  private String run(ProcessBuilder command) throws IOException, InterruptedException {
    Path output = Files.createTempFile(directory, "output", ".log");
    Path errors = Files.createTempFile(directory, "errors", ".log");
    Process process =
        command.redirectOutput(output.toFile()).redirectError(errors.toFile()).start();
    try {
      boolean succeeded = process.waitFor(PATIENCE) && process.exitValue() == 0;
      String text = Files.readString(output);
      assertThat(succeeded)
          .as("%s succeeds; its output:%n%s%s", command.command(), text, Files.readString(errors))
          .isTrue();
      return text.strip();
    } finally {
      process.descendants().toList().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
