package io.varve;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.varve.security.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how {@code mvnw} gets a JDK and Maven, with a fake mirror and only basic programs on the
 * path. The copied scripts require Java 99, so that they choose no JDK of this machine. The fake
 * Maven prints its {@code JAVA_HOME}.
 */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
final class BuildToolsTest {
  private static final String JDK = "openjdk-99.conda";
  private static final String MAVEN = "maven-bin.tar.gz";
  private static final int ENTRY_OFFSET = 7;
  private static final String PROGRAMS =
      "basename bash curl dirname find gzip head mkdir mktemp mv readlink rm sed sha256sum sync"
          + " tail tar tr uname";

  private final Map<String, String> environment = new HashMap<>();
  private final List<Process> processes = new ArrayList<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();

  /** The mirror sends the second half of a file after this future has completed. */
  private volatile CompletableFuture<Boolean> resume = CompletableFuture.completedFuture(true);

  /** The name of the file of which the mirror sends only the first half. */
  private volatile String cutFile = "";

  @TempDir private Path directory;
  private Path clone;
  private Path cache;
  private Path fetched;
  private HttpServer mirror;

  @BeforeEach
  void setUp() throws Exception {
    clone = directory.resolve("the clone");
    cache = directory.resolve("the home/.cache/varve-jdk");
    fetched = cache.resolve("openjdk-99");
    mirror = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    mirror.createContext("/", this::serve);
    mirror.setExecutor(Thread::startVirtualThread);
    mirror.start();
    String url = "http://127.0.0.1:" + mirror.getAddress().getPort();
    environment.put("VARVE_JDK_MIRROR", url);
    environment.put("HOME", directory.resolve("the home").toString());
    environment.put("PATH", Files.createDirectory(directory.resolve("bin")).toString());
    for (String program : PROGRAMS.split(" ", -1)) {
      putOnPath(program);
    }
    putOnPath(locate("zstd").isPresent() ? "zstd" : "dpkg-deb");
    Files.createDirectories(clone.resolve("packaging"));
    for (String file : List.of("mvnw", "packaging/jdk", "packaging/jdk.sh", "packaging/varve")) {
      Files.copy(Path.of(file), clone.resolve(file), COPY_ATTRIBUTES);
    }
    publishJdk();
    publishMaven(url);
  }

  @AfterEach
  void tearDown() {
    processes.forEach(BuildToolsTest::kill);
    resume.complete(true);
    mirror.stop(0);
  }

  @ParameterizedTest
  @CsvSource({"curl, zstd", "curl, dpkg-deb", "wget, zstd"})
  void mvnw_withoutJava_fetchesOnceAndSaysSo(String downloader, String decompressor)
      throws Exception {
    removeFromPath("curl", "zstd", "dpkg-deb");
    putOnPath(downloader);
    putOnPath(decompressor);

    assertThat(mvnw().output(0))
        .startsWith("Found no JDK 99; fetching one")
        .endsWith("Maven on " + fetched);
    assertThat(mvnw().output(0)).isEqualTo("Maven on " + fetched);
    assertThat(requests).containsExactly(JDK, MAVEN);
    assertThat(cache.toFile().list()).containsExactly("openjdk-99");
  }

  @Test
  void mvnw_withAnInstalledJdk_fetchesNone() throws Exception {
    Path installed = fakeJdk("installed", "99");
    Files.createSymbolicLink(directory.resolve("bin/java"), installed.resolve("bin/java"));
    environment.put("JAVA_HOME", fakeJdk("old", "17.0.15").toString());

    assertThat(mvnw().output(0)).isEqualTo("Maven on " + installed.toRealPath());
    assertThat(requests).containsExactly(MAVEN);
  }

  @ParameterizedTest
  @ValueSource(strings = {"17.0.15", "100", "990.0.1"})
  void mvnw_withAnotherVersionInJavaHome_fetchesAJdk(String version) throws Exception {
    environment.put("JAVA_HOME", fakeJdk("other", version).toString());

    assertThatMavenRunsOnTheFetchedJdk();
  }

  @Test
  void mvnw_withAJre_fetchesAJdk() throws Exception {
    Path jre = fakeJdk("jre", "99");
    Files.delete(jre.resolve("bin/javac"));
    environment.put("JAVA_HOME", jre.toString());

    assertThatMavenRunsOnTheFetchedJdk();
  }

  @Test
  void download_thatIsForbidden_printsTheInstallCommand() throws Exception {
    environment.put("VARVE_FETCH_JDK", "false");
    script(directory.resolve("bin/dnf"), "");

    assertRefusedWithoutDownload("VARVE_FETCH_JDK is false", "dnf install java-99-openjdk-devel");
  }

  @Test
  void download_onAnotherPlatform_printsTheInstallCommand() throws Exception {
    removeFromPath("uname");
    script(directory.resolve("bin/uname"), "echo Darwin arm64");
    script(directory.resolve("bin/brew"), "");

    assertRefusedWithoutDownload("only for Linux", "brew install openjdk@99");
  }

  @ParameterizedTest
  @CsvSource({"curl, wget", "zstd, dpkg-deb", "tar, tar", "sha256sum, sha256sum"})
  void download_withoutAProgram_namesTheProgram(String program, String substitute)
      throws Exception {
    removeFromPath(program, substitute);

    assertRefusedWithoutDownload("Install " + program);
  }

  @ParameterizedTest
  @ValueSource(strings = {JDK, MAVEN})
  void download_thatIsCut_doesNotBreakTheNextRun(String file) throws Exception {
    cutFile = file;
    assertThat(mvnw().output(1)).containsIgnoringCase("failed");

    cutFile = "";
    assertThatMavenRunsOnTheFetchedJdk();
    assertThat(cache.toFile().list()).containsExactly("openjdk-99");
  }

  @ParameterizedTest
  @CsvSource({JDK + ", .cache/varve-jdk", MAVEN + ", .m2/wrapper/dists/maven"})
  void download_withAWrongChecksum_isDiscarded(String file, String target) throws Exception {
    // This byte is in a header, so the file could still be unpacked.
    byte[] bytes = Files.readAllBytes(directory.resolve(file));
    bytes[4]++;
    Files.write(directory.resolve(file), bytes);

    assertThat(mvnw().output(1)).contains("SHA-256");
    assertThat(directory.resolve("the home").resolve(target)).isEmptyDirectory();
  }

  @Test
  void download_thatIsKilled_leavesADraftThatALaterRunDeletes() throws Exception {
    resume = new CompletableFuture<>();
    Run killed = mvnw();
    await().until(() -> requests.size() == 1);
    List<ProcessHandle> tree = killed.process().descendants().toList();
    kill(killed.process());
    await().until(() -> tree.stream().allMatch(process -> process.info().command().isEmpty()));
    resume.complete(true);
    assertThat(fetched).doesNotExist();
    try (Stream<Path> drafts = Files.list(cache)) {
      Files.setLastModifiedTime(drafts.findAny().orElseThrow(), FileTime.fromMillis(0));
    }

    assertThatMavenRunsOnTheFetchedJdk();
    assertThat(cache.toFile().list()).containsExactly("openjdk-99");
  }

  @Test
  void download_byTwoRunsAtOnce_givesBothTheSameJdk() throws Exception {
    resume = new CompletableFuture<>();
    Run first = mvnw();
    await().until(() -> requests.size() == 1);
    Run second = mvnw();
    await().until(() -> requests.size() == 2);
    resume.complete(true);

    assertThat(first.output(0)).endsWith("Maven on " + fetched);
    assertThat(second.output(0)).endsWith("Maven on " + fetched);
    assertThat(cache.toFile().list()).containsExactly("openjdk-99");
    assertThat(fetched.toFile().list()).containsExactlyInAnyOrder("bin", "release");
  }

  @Test
  void fetchedJdk_thatDoesNotStart_isNotKept() throws Exception {
    environment.put("JAVA_STATUS", "127");

    assertThat(mvnw().output(1)).contains("libstdc++");
    assertThat(cache).isEmptyDirectory();
  }

  @Test
  void fetchedJdk_getsTheCertificatesOfTheSystem() throws Exception {
    Path bundle = Files.writeString(directory.resolve("bundle.pem"), "certificates");
    environment.put("SSL_CERT_FILE", bundle.toString());

    assertThat(mvnw().output(0)).contains("ImportCertificates.java " + bundle);
  }

  @Test
  void importCertificates_addsToATrustStoreWithoutAPassword() throws Exception {
    var known = TestCertificate.make(directory, "known").certificate();
    var added = TestCertificate.make(directory, "added").certificate();
    Path file = directory.resolve("cacerts");
    KeyStore before = KeyStore.getInstance("PKCS12");
    before.load(null, null);
    before.setCertificateEntry("known", known);
    try (var out = Files.newOutputStream(file)) {
      before.store(out, null);
    }
    Path pem = directory.resolve("bundle.pem");
    Files.writeString(pem, pem(known.getEncoded()) + pem(added.getEncoded()));

    String java = System.getProperty("java.home") + "/bin/java";
    start(java, "packaging/ImportCertificates.java", pem.toString(), file.toString()).output(0);

    KeyStore after = KeyStore.getInstance(file.toFile(), (char[]) null);
    assertThat(after.size()).isEqualTo(2);
    assertThat(after.getCertificateAlias(added)).isNotNull();
  }

  @Test
  void launcher_neverDownloads_butFindsTheFetchedJdk() throws Exception {
    String varve = clone.resolve("packaging/varve").toString();
    environment.put("VARVE_JAR", varve);
    assertThat(start(varve, "serve").output(2)).hasLineCount(1).contains("needs Java 99");
    assertThat(requests).isEmpty();

    assertThatMavenRunsOnTheFetchedJdk();
    assertThat(start(varve, "status").output(0)).startsWith(fetched + "/bin/java ");
  }

  @Test
  void launcher_inAClone_runsTheJarOnlyIfItIsUpToDate() throws Exception {
    environment.put("JAVA_HOME", fakeJdk("installed", "99").toString());
    String varve = clone.resolve("packaging/varve").toString();
    Path classes = Files.createDirectories(clone.resolve("target/classes")).toRealPath();
    Path compiled = Files.createFile(classes.resolve("A.class"));
    Path list =
        Files.writeString(clone.resolve("target/classpath.txt"), "target/classes\n/a.jar\n");
    String fromClasses = "-cp " + classes + ":/a.jar io.varve.VarveApplication status";
    assertThat(start(varve, "status").output(0)).endsWith(fromClasses);

    Path jar = Files.createFile(classes.resolveSibling("varve-1.jar"));
    FileTime packaged = Files.getLastModifiedTime(jar);
    for (Path changed : List.of(compiled, list)) {
      assertThat(start(varve, "status").output(0)).endsWith("-jar " + jar + " status");
      Files.setLastModifiedTime(changed, FileTime.from(packaged.toInstant().plusSeconds(2)));
      assertThat(start(varve, "status").output(0)).endsWith(fromClasses);
      assertThat(start(varve, "--prepare-cache").output(2)).contains("needs a jar");
      Files.setLastModifiedTime(changed, packaged);
    }
  }

  private void assertThatMavenRunsOnTheFetchedJdk() throws Exception {
    assertThat(mvnw().output(0)).endsWith("Maven on " + fetched);
  }

  private void assertRefusedWithoutDownload(String... message) throws Exception {
    assertThat(mvnw().output(1)).hasLineCount(1).contains(message);
    assertThat(requests).isEmpty();
  }

  private void serve(HttpExchange exchange) throws IOException {
    try (exchange) {
      String name = exchange.getRequestURI().getPath().replaceFirst(".*/", "");
      byte[] bytes = Files.readAllBytes(directory.resolve(name));
      int half = bytes.length / 2;
      exchange.sendResponseHeaders(200, bytes.length);
      exchange.getResponseBody().write(bytes, 0, half);
      exchange.getResponseBody().flush();
      requests.add(name);
      if (resume.join() && !name.equals(cutFile)) {
        exchange.getResponseBody().write(bytes, half, bytes.length - half);
      }
    }
  }

  /** Puts a JDK on the mirror, as a Zstandard frame of one raw block (RFC 8878) between padding. */
  private void publishJdk() throws Exception {
    fakeJdk("lib/jvm", "99.0.1");
    Path file = directory.resolve(JDK);
    start("tar", "-cf", file.toString(), "-C", directory.toString(), "lib").output(0);
    byte[] tar = Files.readAllBytes(file);
    ByteBuffer bytes = ByteBuffer.allocate(tar.length + 100).order(LITTLE_ENDIAN);
    bytes.position(ENTRY_OFFSET).putInt(0xFD2FB528).put((byte) 0xA0).putInt(tar.length);
    int blockHeader = (tar.length << 3) | 1;
    bytes.putShort((short) blockHeader).put((byte) (blockHeader >> 16)).put(tar);
    Files.write(file, bytes.array());
    replace("jdk", "sha256=\\w+", "sha256=" + sha256(file));
    replace("jdk", "entry_offset=\\d+", "entry_offset=" + ENTRY_OFFSET);
    replace("jdk", "entry_bytes=\\d+", "entry_bytes=" + (bytes.position() - ENTRY_OFFSET));
    replace("jdk.sh", "required_java=\\d+", "required_java=99");
    replace("jdk.sh", "varve-jdk/\\S+", "varve-jdk/openjdk-99");
  }

  private void publishMaven(String url) throws Exception {
    script(directory.resolve("maven/bin/mvn"), "echo \"Maven on $JAVA_HOME\"");
    Path file = directory.resolve(MAVEN);
    start("tar", "-czf", file.toString(), "-C", directory.toString(), "maven").output(0);
    Files.write(
        Files.createDirectories(clone.resolve(".mvn/wrapper")).resolve("maven-wrapper.properties"),
        List.of(
            "distributionUrl=" + url + "/maven-bin.zip",
            "distributionSha256Sum=" + "0".repeat(64),
            "distributionTarSha256Sum=" + sha256(file)));
  }

  /** Creates a JDK whose {@code java} prints its command line. */
  private Path fakeJdk(String name, String version) throws IOException {
    Path home = directory.resolve(name);
    script(home.resolve("bin/java"), "echo \"$0\" \"$@\"; exit ${JAVA_STATUS:-0}");
    script(home.resolve("bin/javac"), "");
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return home;
  }

  private static void script(Path file, String body) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  private void replace(String script, String pattern, String replacement) throws IOException {
    Path file = clone.resolve("packaging").resolve(script);
    String content = Files.readString(file);
    assertThat(content).containsPattern(pattern);
    Files.writeString(file, content.replaceFirst(pattern, replacement));
  }

  private static String sha256(Path file) throws Exception {
    byte[] digest = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
    return HexFormat.of().formatHex(digest);
  }

  /** Returns a certificate with a comment before it, as in the bundle of Fedora. */
  private static String pem(byte[] certificate) {
    return "# Name\n-----BEGIN CERTIFICATE-----\n"
        + Base64.getMimeEncoder().encodeToString(certificate)
        + "\n-----END CERTIFICATE-----\n\n";
  }

  private static Optional<Path> locate(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .map(entry -> Path.of(entry, program).toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }

  private void putOnPath(String program) throws IOException {
    Optional<Path> found = locate(program);
    assumeTrue(found.isPresent(), "needs " + program);
    Files.createSymbolicLink(directory.resolve("bin").resolve(program), found.orElseThrow());
  }

  private void removeFromPath(String... programs) throws IOException {
    for (String program : programs) {
      Files.deleteIfExists(directory.resolve("bin").resolve(program));
    }
  }

  private static void kill(Process process) {
    kill(process.toHandle());
  }

  /** Kills a parent before its children, so that no shell can clean up after its child. */
  private static void kill(ProcessHandle process) {
    List<ProcessHandle> children = process.isAlive() ? process.children().toList() : List.of();
    process.destroyForcibly();
    children.forEach(BuildToolsTest::kill);
  }

  private Run mvnw() throws IOException {
    return start(clone.resolve("mvnw").toString());
  }

  private Run start(String... command) throws IOException {
    Path log = Files.createTempFile(directory, "output", ".log");
    var builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    processes.add(builder.start());
    return new Run(processes.getLast(), log);
  }

  private record Run(Process process, Path log) {
    /** Waits until the process ends with the expected status, and returns its output. */
    String output(int status) throws IOException, InterruptedException {
      assertThat(process.waitFor(ServerProcess.PATIENCE)).isTrue();
      String output = Files.readString(log).strip();
      assertThat(process.exitValue()).as("exit status; the output:%n%s", output).isEqualTo(status);
      return output;
    }
  }
}
