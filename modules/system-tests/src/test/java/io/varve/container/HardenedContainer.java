package io.varve.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import io.varve.web.Api;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.testcontainers.containers.Container.ExecResult;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * The image, run as hard as it may be run: a root file system that cannot be written, no
 * capabilities, a user without rights, 512 MiB of memory and no swap. Its port is on loopback.
 */
final class HardenedContainer implements AutoCloseable {
  /** How long anything may take that a passing test waits for. */
  static final Duration PATIENCE = Duration.ofMinutes(2);

  /** What documents and chart give it to end by itself. */
  static final int GRACE_SECONDS = 75;

  static final long MEMORY_BYTES = 512L << 20;

  private static final int PORT = 8080;
  private static final String JAVA_OPTIONS = "VARVE_JAVA_OPTIONS";
  private static final HttpClient CLIENT =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(1))
          .build();

  private final GenericContainer<?> container;

  private HardenedContainer(String image, DataVolume volume) {
    container =
        new GenericContainer<>(DockerImageName.parse(image))
            .withImagePullPolicy(_ -> false)
            .withEnv("VARVE_SECURITY_ALLOWANONYMOUS", "true")
            // A start takes less than half the processor time; see startAsShipped.
            .withEnv(JAVA_OPTIONS, "-XX:TieredStopAtLevel=1")
            .withTmpFs(Map.of("/tmp", "rw,noexec,nosuid,nodev,size=64m"))
            .withCreateContainerCmdModifier(command -> harden(command, volume))
            // Started is started; whether it serves is for the test to wait for.
            .withMinimumRunningDuration(Duration.ZERO)
            .waitingFor(new NoWait());
  }

  private static void harden(CreateContainerCmd command, DataVolume volume) {
    HostConfig host = command.getHostConfig();
    assertThat(host).isNotNull();
    host.withReadonlyRootfs(true)
        .withCapDrop(Capability.ALL)
        .withSecurityOpts(List.of("no-new-privileges"))
        .withMemory(MEMORY_BYTES)
        .withMemorySwap(MEMORY_BYTES)
        .withBinds(volume.bind())
        .withPortBindings(
            new PortBinding(Ports.Binding.bindIp("127.0.0.1"), ExposedPort.tcp(PORT)));
    command.withExposedPorts(ExposedPort.tcp(PORT));
  }

  /** Starts it and waits until it is ready. */
  static HardenedContainer start(DataVolume volume, String... settings) {
    return ready(launch(volume, settings));
  }

  /** Like {@link #start}, with both JIT compilers: for tests of memory and of the start itself. */
  static HardenedContainer startAsShipped(DataVolume volume, long memoryBytes) {
    return ready(
        launch(
            VarveImage.name(),
            volume,
            container ->
                container
                    .withEnv(JAVA_OPTIONS, "")
                    .withCreateContainerCmdModifier(
                        command ->
                            Objects.requireNonNull(command.getHostConfig())
                                .withMemory(memoryBytes)
                                .withMemorySwap(memoryBytes))));
  }

  private static HardenedContainer ready(HardenedContainer started) {
    try {
      return started.awaitReady();
    } catch (RuntimeException | Error e) {
      String log = started.log();
      started.close();
      throw new AssertionError("It does not get ready. Its log: " + log, e);
    }
  }

  /** Like {@link #start}, but does not wait. */
  static HardenedContainer launch(DataVolume volume, String... settings) {
    return launch(VarveImage.name(), volume, container -> container.withCommand(settings));
  }

  /** Starts a container of {@code image}, with what {@code further} adds to it. */
  static HardenedContainer launch(
      String image, DataVolume volume, Consumer<GenericContainer<?>> further) {
    HardenedContainer launched = new HardenedContainer(image, volume);
    further.accept(launched.container);
    launched.container.start();
    return launched;
  }

  HardenedContainer awaitReady() {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(20))
        .failFast(() -> !isRunning())
        .until(this::isReady);
    return this;
  }

  private boolean isReady() throws InterruptedException {
    try {
      var request =
          HttpRequest.newBuilder(uri().resolve("/readyz")).timeout(PATIENCE).GET().build();
      return CLIENT.send(request, BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException _) {
      return false; // it does not listen yet
    }
  }

  private int port() {
    Ports.Binding[] bindings =
        container
            .getCurrentContainerInfo()
            .getNetworkSettings()
            .getPorts()
            .getBindings()
            .get(ExposedPort.tcp(PORT));
    assertThat(bindings).as("it is bound to a port of this machine").hasSize(1);
    return Integer.parseInt(Objects.requireNonNull(bindings)[0].getHostPortSpec());
  }

  URI uri() {
    return URI.create("http://127.0.0.1:" + port());
  }

  Api api() {
    return new Api(port());
  }

  String id() {
    return container.getContainerId();
  }

  /** The version that its image says it has. */
  String version() {
    Map<String, String> labels = container.getCurrentContainerInfo().getConfig().getLabels();
    assertThat(labels).isNotNull();
    return labels.getOrDefault("org.opencontainers.image.version", "");
  }

  /** When its first process began. */
  Instant startedAt() {
    return Instant.parse(state().getStartedAt());
  }

  ContainerState state() {
    return container.getCurrentContainerInfo().getState();
  }

  boolean isRunning() {
    return Boolean.TRUE.equals(state().getRunning());
  }

  /** What it has written so far. */
  String log() {
    return container.getLogs();
  }

  /** Runs a command in it; what it has written to its standard output. It must end with 0. */
  String run(String... command) throws Exception {
    ExecResult result = container.execInContainer(command);
    assertThat(result.getExitCode())
        .as("%s: %s %s", List.of(command), result.getStdout(), result.getStderr())
        .isZero();
    return result.getStdout();
  }

  /** As {@code docker kill} does. */
  void kill() {
    container.getDockerClient().killContainerCmd(id()).exec();
    awaitExit();
  }

  /** Has its process stand still. {@code docker pause} may fail to freeze a busy one. */
  void pause() {
    container.getDockerClient().killContainerCmd(id()).withSignal("STOP").exec();
  }

  /** Undoes {@link #pause}. */
  void resume() {
    container.getDockerClient().killContainerCmd(id()).withSignal("CONT").exec();
  }

  /** As {@code docker stop} does; the exit code. */
  int stop() {
    container.getDockerClient().stopContainerCmd(id()).withTimeout(GRACE_SECONDS).exec();
    return awaitExit();
  }

  /** Waits until it has ended by itself; the exit code. */
  int awaitExit() {
    await().atMost(PATIENCE).until(() -> !isRunning());
    Long code = state().getExitCodeLong();
    assertThat(code).isNotNull();
    return code.intValue();
  }

  @Override
  public void close() {
    container.stop();
  }
}
