package io.varve.helm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.testing.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import tools.jackson.databind.json.JsonMapper;

/**
 * A real API server of Kubernetes with its store, on loopback. It has no nodes, and no controllers
 * unless a test starts them, so nothing changes unless a test or Helm changes it.
 */
final class ApiServer implements AutoCloseable {
  /** The limit of each wait. It ends a test that hangs, and measures nothing. */
  static final Duration PATIENCE = Duration.ofMinutes(3);

  /** Where {@code .ci/run} installs the programs. */
  private static final String INSTALLED = "target/api-server/bin";

  private static final String HEAP_OF_512_MIB = "-Xmx204m";

  private static final Map<String, String> GROUPS =
      Map.of(
          "StatefulSet", "apis/apps",
          "Ingress", "apis/networking.k8s.io",
          "NetworkPolicy", "apis/networking.k8s.io",
          "PodDisruptionBudget", "apis/policy",
          "PriorityClass", "apis/scheduling.k8s.io");

  record Response(int status, String body) {
    /** Demands success, and returns the object. */
    Node object() {
      assertThat(status).as(body).isBetween(200, 299);
      return new Node("", JsonMapper.shared().readValue(body, Object.class));
    }
  }

  private final Path dir;
  private final String token = UUID.randomUUID().toString();
  private final List<Integer> ports = FreePorts.find(3);
  private final String url = "https://127.0.0.1:" + ports.getFirst();
  private final List<Process> processes = new CopyOnWriteArrayList<>();
  private @Nullable HttpClient client;
  private volatile @Nullable ServerProcess varve;
  private @Nullable Process apiServer;

  ApiServer(Path dir) {
    this.dir = dir;
  }

  /** Starts etcd and the API server. */
  void start() throws IOException, GeneralSecurityException {
    prepare();
    startOn(launchEtcd());
  }

  /** Starts one Varve node and the API server. */
  void startOnVarve() throws IOException, GeneralSecurityException {
    prepare();
    String port = "--varve.etcd.port=" + ports.get(1);
    varve =
        ServerProcess.start(
            dir, "store", List.of(HEAP_OF_512_MIB), "--spring.profiles.active=etcd", port);
    startOn(etcdUrl());
  }

  /** Skips the test if the programs are missing, except in CI. */
  private void prepare() throws IOException, GeneralSecurityException {
    boolean isInstalled =
        Stream.of("etcd", "kube-apiserver", "helm").allMatch(name -> find(name).isPresent());
    String programs = "etcd, kube-apiserver and helm are in " + INSTALLED + " or on the path";
    if ("true".equals(System.getenv("CI"))) {
      assertThat(isInstalled).as(programs).isTrue();
    }
    assumeThat(isInstalled).as(programs).isTrue();

    Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    writeCredentials();
  }

  /** Starts the API server alone, with its store at this URL. */
  void startOn(String store) throws IOException {
    Process server = launchApiServer(store);
    apiServer = server;
    await()
        .atMost(PATIENCE)
        .ignoreExceptions()
        .until(() -> !server.isAlive() || send("GET", "readyz", "").status() == 200);
    assertThat(server.isAlive()).as(Files.readString(dir.resolve("kube-apiserver.log"))).isTrue();
  }

  int varvePort() throws IOException {
    return Objects.requireNonNull(varve).port();
  }

  /** Defines kubectl for a shell, and starts the default controllers for as long as it runs. */
  String shellPrologue() {
    return
"""
kubectl() { '%1$s' --kubeconfig='%3$s/kubeconfig' --cache-dir='%3$s/cache' "$@"; }
start_controllers() {
  timeout 600 '%2$s' --kubeconfig='%3$s/kubeconfig' --secure-port=0 --leader-elect=false \
    --flex-volume-plugin-dir='%3$s/volumes' </dev/null >>'%3$s/controllers.log' 2>&1 &
  controllers=$!
}
stop_controllers() { kill $controllers; wait $controllers 2>/dev/null; }
trap stop_controllers EXIT
start_controllers
"""
        .formatted(
            find("kubectl").orElseThrow(), find("kube-controller-manager").orElseThrow(), dir);
  }

  /** Runs a program of Kubernetes to its end, and returns what it has printed. */
  String run(String program, String... arguments) throws IOException {
    launch(program, arguments).onExit().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    return Files.readString(dir.resolve(program + ".log"));
  }

  /** Kills the API server, and leaves its etcd running. */
  void stop() {
    Objects.requireNonNull(apiServer).destroyForcibly().onExit().join();
  }

  String etcdUrl() {
    return "http://127.0.0.1:" + ports.get(1);
  }

  private static Optional<Path> find(String program) {
    return Stream.of(INSTALLED, System.getenv("PATH"))
        .flatMap(path -> Stream.of(path.split(File.pathSeparator, -1)))
        .map(directory -> Path.of(directory, program).toAbsolutePath())
        .filter(Files::isExecutable)
        .findFirst();
  }

  private void writeCredentials() throws IOException, GeneralSecurityException {
    var generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(2048);
    byte[] key = generator.generateKeyPair().getPrivate().getEncoded();
    Files.writeString(
        dir.resolve("accounts.key"),
        "-----BEGIN %2$s-----\n%1$s\n-----END %2$s-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(key), "PRIVATE KEY"));
    Files.writeString(dir.resolve("tokens.csv"), token + ",test,test,system:masters\n");
    Files.writeString(
        dir.resolve("kubeconfig"),
        """
        apiVersion: v1
        kind: Config
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: test}}]
        clusters: [{name: test, cluster: {server: "%s", certificate-authority: apiserver.crt}}]
        users: [{name: test, user: {token: "%s"}}]
        """
            .formatted(url, token));
  }

  /** Returns the URL for clients. */
  private String launchEtcd() throws IOException {
    String clients = etcdUrl();
    String peers = "http://127.0.0.1:" + ports.get(2);
    var _ =
        launch(
            "etcd",
            "--data-dir=etcd",
            "--unsafe-no-fsync",
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers);
    return clients;
  }

  private Process launchApiServer(String etcd) throws IOException {
    return launch(
        "kube-apiserver",
        "--etcd-servers=" + etcd,
        "--bind-address=127.0.0.1",
        "--advertise-address=127.0.0.1",
        "--endpoint-reconciler-type=none",
        "--secure-port=" + ports.getFirst(),
        "--cert-dir=.",
        "--token-auth-file=tokens.csv",
        "--authorization-mode=RBAC",
        "--service-cluster-ip-range=10.96.0.0/16",
        "--service-account-issuer=" + url,
        "--service-account-key-file=accounts.key",
        "--service-account-signing-key-file=accounts.key",
        // These two depend on controllers.
        "--disable-admission-plugins=ServiceAccount,StorageObjectInUseProtection");
  }

  private Process launch(String program, String... arguments) throws IOException {
    Process process =
        command(program, List.of(arguments))
            .directory(dir.toFile())
            .redirectOutput(dir.resolve(program + ".log").toFile())
            .start();
    processes.add(process);
    return process;
  }

  private static ProcessBuilder command(String program, List<String> arguments) {
    var builder = new ProcessBuilder(find(program).orElseThrow().toString());
    builder.command().addAll(arguments);
    return builder.redirectErrorStream(true);
  }

  /** Starts Helm, which knows this server alone and keeps its files in the directory. */
  Process helm(List<String> arguments, Path output) throws IOException {
    ProcessBuilder builder = command("helm", arguments).redirectOutput(output.toFile());
    builder.environment().clear();
    builder.environment().put("HOME", dir.toString());
    builder.environment().put("KUBECONFIG", dir.resolve("kubeconfig").toString());
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  /** Returns the path of all objects of a kind; {@code namespace} is empty if they have none. */
  static String path(String namespace, String kind) {
    String plural = kind.toLowerCase(Locale.ROOT).replaceAll("s$", "se").replaceAll("y$", "ie");
    return "%s/v1/%s%ss"
        .formatted(
            GROUPS.getOrDefault(kind, "api"),
            namespace.isEmpty() ? "" : "namespaces/" + namespace + "/",
            plural);
  }

  /** Creates a namespace that admits only pods of the Pod Security Standard "restricted". */
  void createNamespace(String name) {
    String namespace =
        "metadata: {name: %s, labels: {pod-security.kubernetes.io/enforce: restricted}}"
            .formatted(name);
    var _ = send("POST", path("", "Namespace"), namespace).object();
  }

  /** Sends a request whose body is YAML or JSON. A patch is a merge patch. */
  Response send(String method, String path, String body) {
    var response = exchange(method, path, body, HttpResponse.BodyHandlers.ofString());
    return new Response(response.statusCode(), response.body());
  }

  /** Returns the first events of a watch, or fewer if it ends. {@code path} must have a query. */
  List<Node> watch(String path, int events) {
    String bounded = path + "&timeoutSeconds=" + PATIENCE.toSeconds();
    try (Stream<String> lines =
        exchange("GET", bounded, "", HttpResponse.BodyHandlers.ofLines()).body()) {
      return lines.limit(events).map(Node::parseOne).toList();
    }
  }

  /** Returns the lines of a response, as they arrive. */
  Stream<String> stream(String path) {
    return exchange("GET", path, "", HttpResponse.BodyHandlers.ofLines()).body();
  }

  private <T> HttpResponse<T> exchange(
      String method, String path, String body, HttpResponse.BodyHandler<T> handler) {
    String json = body.isEmpty() ? "" : Node.parseOne(body).json();
    String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/" + path))
            .timeout(PATIENCE)
            .header("Authorization", "Bearer " + token)
            .header("Content-Type", type)
            .method(method, HttpRequest.BodyPublishers.ofString(json))
            .build();
    try {
      return client().send(request, handler);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted during " + method + " " + path, e);
    }
  }

  /** The server makes its certificate when it starts, and writes the key after it. */
  private synchronized HttpClient client() throws IOException {
    if (client == null) {
      if (!Files.exists(dir.resolve("apiserver.key"))) {
        throw new IOException("The API server has no certificate yet.");
      }
      var trusted =
          PemSslStoreDetails.forCertificate(Files.readString(dir.resolve("apiserver.crt")));
      SslBundle bundle = SslBundle.of(new PemSslStoreBundle(null, trusted));
      client = HttpClient.newBuilder().sslContext(bundle.createSslContext()).build();
    }
    return client;
  }

  @Override
  public synchronized void close() {
    processes.reversed().forEach(process -> process.destroyForcibly().onExit().join());
    Optional.ofNullable(varve).ifPresent(ServerProcess::close);
    if (client != null) {
      client.shutdownNow();
    }
  }
}
