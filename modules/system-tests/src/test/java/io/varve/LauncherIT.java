package io.varve;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import io.varve.security.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the script {@code packaging/varve} in this checkout, and as {@code bin/varve} in the
 * archive.
 */
final class LauncherIT {
  private static final String VERSION = System.getProperty("varve.version");
  private static final Path SCRIPT = Path.of("packaging", "varve").toAbsolutePath();
  private static final String THIS_JAVA = "JAVA_HOME=" + System.getProperty("java.home");

  /** With this mode, the JVM refuses to start without a cache that fits. */
  private static final String REQUIRE_CACHE =
      "VARVE_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 -XX:AOTMode=on";

  /** A training is a start, a load, and a second JVM that writes the cache. */
  private static final Duration TRAINING_PATIENCE = ServerProcess.PATIENCE.multipliedBy(4);

  @TempDir private Path directory;

  @Test
  void archive_servesWithItsConfigurationAndRunsCommands() throws Exception {
    Path home = unpackArchive();
    assertThat(home.resolve("bin/varve")).hasSameBinaryContentAs(SCRIPT);
    shortenTraining(home.resolve("bin/varve"));
    assertThatVarvesClusterPrecedesRatis(home);
    Path commitLog = directory.resolve("log of the configuration");
    replace(home.resolve("conf/application.yml"), "#varve.log.dir:", "varve.log.dir: " + commitLog);
    Path onPath = Files.createDirectory(directory.resolve("on the path"));
    Path link = onPath.resolve("varve");
    Files.createSymbolicLink(link, onPath.relativize(home.resolve("bin/varve")));
    String cache = "XDG_CACHE_HOME=" + Files.createDirectory(directory.resolve("the caches"));
    assertThat(run(THIS_JAVA, cache, link.toString(), "--prepare-cache"))
        .isEqualTo(new Result(0, ""));
    assertThat(commitLog).doesNotExist();
    Path temporary = Files.createDirectory(directory.resolve("tmp"));
    String options = REQUIRE_CACHE + " -Djava.io.tmpdir=" + temporary;
    List<String> command = List.of("env", THIS_JAVA, cache, options, link.toString(), "serve");

    Path other =
        Files.writeString(directory.resolve("other.yml"), "spring.application.name: other");
    String location = "--spring.config.additional-location=file:" + other;

    try (ServerProcess server = ServerProcess.run(directory, "server", command, location)) {
      String url = "VARVE_URL=http://127.0.0.1:" + server.awaitStarted().port();
      assertThat(run(THIS_JAVA, cache, url, link.toString(), "put", "a key", "a value").status())
          .isZero();
      assertThat(run(THIS_JAVA, cache, url, link.toString(), "get", "a key"))
          .isEqualTo(new Result(0, "a value"));
      assertThatCommandsGetACache(
          directory.resolve("the caches/varve"), cache, url, link.toString());
      assertThatCommandsLoadLibrariesOnDemand(link.toString(), url);
      String ofCheckout = "VARVE_CACHE_DIR=" + directory.resolve("of the checkout");
      assertThatCommandsGetACache(
          directory.resolve("of the checkout"), ofCheckout, url, SCRIPT.toString());
      // This one needs more than the jars of the client.
      assertThat(run(THIS_JAVA, cache, url, link.toString(), "backup", "file.tar").status())
          .isZero();
      assertThatRocksDbIsLoadedInPlace(home, temporary);
      server.terminate();
      assertThat(server.awaitExit()).isZero();
      assertThat(server.log()).contains("[other]").doesNotContain("WARNING");
    }
    assertThat(commitLog).isNotEmptyDirectory();
    assertThat(home.resolve("LICENSE")).hasSameBinaryContentAs(Path.of("LICENSE"));
    assertThat(home.resolve("systemd/varve.service"))
        .content()
        .contains("ExecStart=/opt/varve/bin/varve serve\n");
  }

  /** The cache makes itself, and does so again once it is damaged. */
  private void assertThatCommandsGetACache(Path root, String cache, String url, String varve)
      throws Exception {
    String[] get = {THIS_JAVA, cache, url, varve, "get", "a key"};
    assertThat(run(get)).isEqualTo(new Result(0, "a value"));
    Files.writeString(awaitCacheOfCommands(root, "").resolve("varve.aot"), "damaged");
    String damaged = Files.readString(awaitCacheOfCommands(root, "").resolve("checksums")) + '\n';
    Files.writeString(awaitCacheOfCommands(root, "").resolve("checksums"), damaged);
    assertThat(run(get)).isEqualTo(new Result(0, "a value"));
    assertThat(awaitCacheOfCommands(root, damaged).resolve("varve.aot").toFile().length())
        .isGreaterThan(1 << 20);

    String verbose = REQUIRE_CACHE + " -verbose:class";
    assertThat(run(THIS_JAVA, cache, url, verbose, varve, "get", "a key").output())
        .contains("picocli.CommandLine source: shared", "KeyCommands source: shared", "a value")
        .doesNotContain("TransferCommands");
  }

  /** Returns the directory of a complete cache whose checksums are not the given ones. */
  private static Path awaitCacheOfCommands(Path root, String oldChecksums) {
    Callable<Optional<Path>> find =
        () -> {
          try (var caches = Files.newDirectoryStream(root, "commands-*")) {
            Path only = caches.iterator().next();
            return Optional.of(only)
                .filter(_ -> !contentOf(only.resolve("checksums").toFile()).equals(oldChecksums));
          }
        };
    return await()
        .atMost(TRAINING_PATIENCE.multipliedBy(2))
        .ignoreExceptions()
        .until(find, Optional::isPresent)
        .orElseThrow();
  }

  /** The script names the jars of the commands, so the script can miss a library. */
  private void assertThatCommandsLoadLibrariesOnDemand(String varve, String url) throws Exception {
    assertThat(
            run(THIS_JAVA, url, "VARVE_JAVA_OPTIONS=-verbose:class", varve, "history", "a key")
                .output())
        .contains("KubernetesObject")
        .doesNotContain("org.apache.commons.", "com.google.protobuf.", "org.springframework.");

    String pod = "k8s\0\n\5\22\3Pod\22\7\n\5\n\3web";
    Path csv = directory.resolve("pod.csv");
    Files.writeString(csv, "key,value\npod,\"" + pod + "\"\n,done: 1 entries\n");
    assertThat(run(THIS_JAVA, url, varve, "import", csv.toString()).status()).isZero();
    assertThat(run(THIS_JAVA, url, varve, "export", "--format=csv").output())
        .contains("a key,a value");
    assertThat(run(THIS_JAVA, url, varve, "history", "pod").output())
        .contains("Pod web")
        .doesNotContain("WARNING");

    TestCertificate identity = TestCertificate.make(directory, "ada");
    Path certificate = directory.resolve("ada.crt");
    Path key = directory.resolve("ada.key");
    identity.writeCertificate(certificate);
    identity.writeKey(key);
    // The command reads both files before it fails to connect, because this server has no TLS.
    String https = url.replace("http:", "https:");
    Result tls = run(THIS_JAVA, https, varve, "get", "k", "--cert=" + certificate, "--key=" + key);
    assertThat(tls.status()).as(tls.output()).isEqualTo(5);
  }

  /** The jar of the cluster shadows a class of Ratis. */
  private static void assertThatVarvesClusterPrecedesRatis(Path home) throws IOException {
    try (var jar = new JarFile(home.resolve("lib/varve.jar").toFile())) {
      assertThat(jar.getManifest().getMainAttributes().getValue("Class-Path"))
          .containsSubsequence("varve-cluster-", "ratis-common-");
    }
  }

  /** The archive has the library for each of five platforms once, and unpacks none on Linux. */
  private static void assertThatRocksDbIsLoadedInPlace(Path home, Path temporary)
      throws IOException {
    assertThat(home.resolve("lib/native").toFile().list())
        .containsExactlyInAnyOrder(
            "librocksdbjnijni-linux64.so", "librocksdbjnijni-linux-aarch64.so");
    try (var jars = Files.newDirectoryStream(home.resolve("lib"), "rocksdbjni-*.jar");
        var jar = new ZipFile(jars.iterator().next().toFile())) {
      assertThat(jar.stream().map(ZipEntry::getName).filter(name -> name.startsWith("lib")))
          .containsExactlyInAnyOrder(
              "librocksdbjni-osx-x86_64.jnilib",
              "librocksdbjni-osx-arm64.jnilib",
              "librocksdbjni-win64.dll");
    }
    if (OS.LINUX.isCurrentOs()) {
      try (Stream<Path> files = Files.walk(temporary)) {
        assertThat(files.map(Path::toString)).noneMatch(file -> file.contains("librocksdb"));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"'', Usage: varve", "--server.port=0, varve serve", "--verison, --version"})
  void anythingButServe_startsNoServer(String argument, String message) throws Exception {
    Result result =
        argument.isEmpty()
            ? run(THIS_JAVA, SCRIPT.toString())
            : run(THIS_JAVA, SCRIPT.toString(), argument);

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.output()).contains(message);
    assertThat(workingDirectory()).isEmptyDirectory();
  }

  @Test
  void cache_isPreparedWithoutTheUsersSettings() throws Exception {
    Path script = copyOfScript();
    shortenTraining(script);
    Path usersStore = directory.resolve("store of the environment");
    Path caches = directory.resolve("the caches");
    List<String> environment =
        List.of(
            THIS_JAVA,
            "VARVE_JAR=" + Path.of("target", "varve-" + VERSION + ".jar").toAbsolutePath(),
            "VARVE_CACHE_DIR=" + caches,
            "VARVE_LOG_DIR=" + usersStore);

    List<String> prepare = new ArrayList<>(environment);
    prepare.addAll(List.of(script.toString(), "--prepare-cache"));
    assertThat(run(prepare.toArray(String[]::new))).isEqualTo(new Result(0, ""));

    // The settings of the Helm chart add classes, and leave the cache valid.
    List<String> settings = new ArrayList<>(List.of(ServerProcess.clusterOfOne()));
    settings.addAll(
        List.of(
            "--management.server.port=0",
            "--management.server.address=127.0.0.1",
            "--varve.evm.enabled=true"));
    serveFromCache(environment, script, settings.toArray(String[]::new));
    assertThat(usersStore).doesNotExist();
  }

  @Test
  void cacheDirectoryThatCannotBeMade_doesNotStopTheStart() throws Exception {
    Path script = copyOfScript();

    Result result =
        run(
            "JAVA_HOME=" + fakeJava("started", "25"),
            "VARVE_JAR=" + script,
            "VARVE_CACHE_DIR=" + script.resolve("below a file"),
            script.toString(),
            "serve");

    assertThat(result.status()).isZero();
    assertThat(result.output()).endsWith("started");
  }

  @Test
  void failedTraining_leavesOnlyItsLog() throws Exception {
    Path script = copyOfScript();
    Path caches = directory.resolve("the caches");

    Result result =
        run(
            "JAVA_HOME=" + fakeJava("writes no cache", "25"),
            "VARVE_JAR=" + script,
            "VARVE_CACHE_DIR=" + caches,
            script.toString(),
            "--prepare-cache");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.output()).contains("could not be made");
    assertThat(caches.toFile().list()).singleElement().asString().endsWith(".log");
  }

  @Test
  void cacheThatWouldStopTheJvm_isNotUsedUntilItIsPreparedAgain() throws Exception {
    Path cache = prepareFakeCache();
    assertThat(withFakeCache("", "serve").output()).contains("-XX:AOTCache=");

    assertThat(withFakeCache("-Xshare:off", "serve").output()).doesNotContain("-XX:AOTCache=");

    Files.writeString(cache.resolve("varve.aot"), "changed\n");
    assertThat(withFakeCache("", "serve").output())
        .contains("-jar")
        .doesNotContain("-XX:AOTCache=");

    assertThat(withFakeCache("", "--prepare-cache")).isEqualTo(new Result(0, ""));
    assertThat(withFakeCache("", "serve").output()).contains("-XX:AOTCache=");
    assertThat(directory.resolve("caches").toFile().list()).hasSize(1);
  }

  @Test
  void serve_doesNotCreateAMissingCache() throws Exception {
    copyOfScript();
    fakeJava("fake", "25");

    assertThat(withFakeCache("", "serve")).isEqualTo(new Result(0, "fake"));
    assertThat(directory.resolve("caches")).doesNotExist();
  }

  @Test
  void prepareCache_withAnArgument_isRefusedInOneLine() throws Exception {
    assertFailsInOneLine(
        run(THIS_JAVA, SCRIPT.toString(), "--prepare-cache", "commands"), "takes no argument");
  }

  /** Returns the directory of a cache made by a Java that otherwise prints its arguments. */
  private Path prepareFakeCache() throws Exception {
    copyOfScript();
    Files.writeString(
        fakeJava("fake", "25").resolve("bin/java"),
        """
        #!/bin/sh
        for word; do
          case $word in -XX:AOTCacheOutput=*) echo classes >"${word#*=}" ;; esac
        done
        echo "$@"
        """);
    assertThat(withFakeCache("", "--prepare-cache")).isEqualTo(new Result(0, ""));
    try (Stream<Path> entries = Files.list(directory.resolve("caches"))) {
      return entries.filter(Files::isDirectory).findAny().orElseThrow();
    }
  }

  private Result withFakeCache(String usersOptions, String... arguments) throws Exception {
    Path script = directory.resolve("packaging/varve");
    Stream<String> command =
        Stream.of(
            "JAVA_HOME=" + directory.resolve("fake"),
            "VARVE_JAR=" + script,
            "VARVE_CACHE_DIR=" + directory.resolve("caches"),
            "VARVE_JAVA_OPTIONS=" + usersOptions,
            script.toString());
    return run(Stream.concat(command, Stream.of(arguments)).toArray(String[]::new));
  }

  /** The machine has 8 GB. */
  @ParameterizedTest
  @CsvSource({
    "'',    '',          -Xmx3276m -XX:+UseG1GC -XX:GCTimeRatio=3,            Tiered",
    "'',    '',          -Xms160m -XX:G1ExpandByPercentOfAvailable=0,         RegionSize",
    "64G,   '',          -Xmx3276m,                                           Tiered",
    "1G,    '',          -Xmx409m -XX:+UseG1GC,                               Tiered",
    "768M,  '',          -Xmx307m -XX:+UseG1GC,                               Serial",
    "512Mi, '',          -Xmx204m -XX:+UseSerialGC,                           Tiered",
    "256M,  '',          -Xmx85m -XX:+UseSerialGC -XX:TieredStopAtLevel=1,    UseG1GC",
    "1G,    -Xms500m,    -XX:+UseG1GC,                                        -Xm",
    "1G,    -XX:+UseZGC, -Xmx409m,                                            UseG1GC"
  })
  void memoryOptions_areSetUnlessTheUserSetsThem(
      String memory, String usersOptions, String expected, String absent) throws Exception {
    Path script = copyOfScript();
    Path javaHome = fakeJava("prints its arguments", "25");
    Files.writeString(
        javaHome.resolve("bin/java"), "#!/bin/sh\necho MaxHeapSize=4294967296 \"$@\"\n");

    Result result =
        run(
            "JAVA_HOME=" + javaHome,
            "VARVE_MEMORY=" + memory,
            "JAVA_TOOL_OPTIONS=" + usersOptions,
            "VARVE_JAR=" + script,
            script.toString(),
            "serve");

    assertThat(result.status()).isZero();
    assertThat(result.output()).contains(expected.split(" ", -1)).doesNotContain(absent);
  }

  @ParameterizedTest
  @ValueSource(strings = {"256", "1.5G", "128M"})
  void malformedOrTooSmallMemory_isRefusedInOneLine(String memory) throws Exception {
    assertFailsInOneLine(
        run(THIS_JAVA, "VARVE_MEMORY=" + memory, SCRIPT.toString(), "serve"), "256M");
  }

  @Test
  void builtCheckout_printsItsVersionAndCreatesNothing() throws Exception {
    Result result = run(THIS_JAVA, "VARVE_CACHE_DIR=cache", SCRIPT.toString(), "--version");

    assertThat(result).isEqualTo(new Result(0, "varve " + VERSION));
    assertThat(workingDirectory()).isEmptyDirectory();
  }

  @Test
  void checkoutWithoutAJar_runsItsClasses() throws Exception {
    copyOfScript();
    Files.createDirectories(directory.resolve("target/bin"));
    for (String shared : List.of("modules", "target/classes", "target/classpath.txt")) {
      Files.createSymbolicLink(directory.resolve(shared), Path.of(shared).toAbsolutePath());
    }
    Path link = Path.of("target/bin/varve");
    Path varve = Files.createSymbolicLink(directory.resolve(link), Files.readSymbolicLink(link));

    assertThat(run(THIS_JAVA, varve.toString(), "--version"))
        .isEqualTo(new Result(0, "varve (unpackaged)"));
    assertThat(Path.of("target/classpath.txt"))
        .content()
        .containsSubsequence("\nmodules/cluster/target/classes\n", "ratis-common-");
  }

  @Test
  void unbuiltCheckout_saysWhatToRun() throws Exception {
    Path script = copyOfScript();
    Files.createFile(directory.resolve("mvnw"));

    assertFailsInOneLine(run(script.toString(), "--version"), "./mvnw -DskipTests package");
  }

  @Test
  void platformWithoutItsLibrary_isExplained() throws Exception {
    Result result =
        run(
            THIS_JAVA,
            "VARVE_JAVA_OPTIONS=-XX:TieredStopAtLevel=1 -Dos.name=Linux -Dos.arch=ppc64le",
            SCRIPT.toString(),
            "serve",
            "--server.port=0");

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.output())
        .containsOnlyOnce("This platform needs librocksdbjni-linux-ppc64le.so")
        .contains("-Djava.library.path")
        .doesNotContain("\tat ");
  }

  @Test
  void java_isTheFirstOfTheRequiredVersion() throws Exception {
    Path old = fakeJava("old one", "17.0.15");
    Path first = fakeJava("first one", "99");
    Path second = fakeJava("second one", "99.0.1");
    Path shim = fakeJava("shim", "99.0.1");
    Files.delete(shim.resolve("release"));
    Path managed = fakeJava("behind the shim", "99.0.1");
    Files.writeString(
        shim.resolve("bin/java"), "#!/bin/sh\necho '    java.home = " + managed + "' >&2\n");

    assertThat(chooseJava(first, second)).isEqualTo(new Result(0, "first one"));
    assertThat(chooseJava(old, second)).isEqualTo(new Result(0, "second one"));
    assertThat(chooseJava(old, shim)).isEqualTo(new Result(0, "behind the shim"));
    fakeJava(".sdkman/candidates/java/99-tem", "99");
    assertThat(chooseJava(old, old)).isEqualTo(new Result(0, ".sdkman/candidates/java/99-tem"));
  }

  @Test
  void javaOfAnotherVersion_isRefusedInOneLine() throws Exception {
    assertFailsInOneLine(
        chooseJava(fakeJava("8", "1.8.0_452"), fakeJava("100", "100.0.1")), "Varve needs Java 99,");
  }

  /** Runs a script that needs Java 99, so that no Java of this machine is chosen. */
  private Result chooseJava(Path javaHome, Path onPath) throws Exception {
    Path script = copyOfScript();
    replace(script.resolveSibling("jdk.sh"), "required_java=25\n", "required_java=99\n");
    return run(
        "HOME=" + directory,
        "SDKMAN_DIR=",
        "JAVA_HOME=" + javaHome,
        "PATH=" + onPath.resolve("bin") + ":" + System.getenv("PATH"),
        "VARVE_JAR=" + script,
        script.toString(),
        "status");
  }

  /** Creates a Java home whose {@code java} prints its name. */
  private Path fakeJava(String name, String version) throws IOException {
    Path home = directory.resolve(name);
    Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    Files.writeString(java, "#!/bin/sh\necho '" + name + "'\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    return home;
  }

  private Path copyOfScript() throws IOException {
    Path copy = Files.createDirectories(directory.resolve("packaging")).resolve("varve");
    Files.deleteIfExists(copy);
    for (String sourced : List.of("jdk.sh", "memory.sh")) {
      Files.copy(
          SCRIPT.resolveSibling(sourced),
          copy.resolveSibling(sourced),
          StandardCopyOption.REPLACE_EXISTING);
    }
    return Files.copy(SCRIPT, copy);
  }

  private Path unpackArchive() throws Exception {
    Path archive = Path.of("target", "varve-" + VERSION + ".tar.gz").toAbsolutePath();
    Path parent = Files.createDirectory(directory.resolve("my programs"));
    assertThat(run("tar", "-xzf", archive.toString(), "-C", parent.toString()))
        .isEqualTo(new Result(0, ""));
    return parent.resolve("varve-" + VERSION);
  }

  private static void replace(Path file, String text, String replacement) throws IOException {
    String content = Files.readString(file);
    assertThat(content).contains(text);
    Files.writeString(file, content.replace(text, replacement));
  }

  private static void assertFailsInOneLine(Result result, String message) {
    assertThat(result.status()).isEqualTo(2);
    assertThat(result.output()).hasLineCount(1).contains(message);
  }

  private static void shortenTraining(Path script) throws IOException {
    replace(script, "training_rounds=20000\n", "training_rounds=100\n");
  }

  /** Starts a server that requires its cache, and writes a key. */
  private void serveFromCache(List<String> environment, Path script, String... settings)
      throws IOException {
    Path home = Files.createDirectory(directory.resolve("server"));
    List<String> command = new ArrayList<>(List.of("env"));
    command.addAll(environment);
    command.addAll(
        List.of(
            REQUIRE_CACHE, script.toString(), "serve", "--varve.log.dir=" + home.resolve("log")));
    try (ServerProcess server = ServerProcess.run(home, "server", command, settings)) {
      server.awaitStarted();
      await()
          .atMost(ServerProcess.PATIENCE)
          .until(() -> server.api().put("/v1/kv/key", "value").status() < 300);
    }
  }

  /** Runs {@code env} with these variables and a command, outside of the checkout. */
  private Result run(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("env"));
    if (Stream.of(arguments).noneMatch(argument -> argument.startsWith("XDG_CACHE_HOME="))) {
      command.add("VARVE_CACHE_DIR="); // no cache in the home of whoever runs the tests
    }
    command.addAll(List.of(arguments));
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .directory(workingDirectory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(TRAINING_PATIENCE)).isTrue();
      return new Result(process.exitValue(), Files.readString(output).strip());
    } finally {
      process.destroyForcibly();
    }
  }

  private Path workingDirectory() throws IOException {
    return Files.createDirectories(directory.resolve("working directory"));
  }

  /** The exit status of a command, and what it wrote to standard output and standard error. */
  private record Result(int status, String output) {}
}
