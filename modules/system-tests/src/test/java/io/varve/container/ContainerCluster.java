package io.varve.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ContainerNetwork;
import java.io.IOException;
import java.io.Reader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Network;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Three containers that hold the same store, with the settings of {@code
 * docker/compose-cluster.yml}. They talk to each other on a network of their own. Clients reach
 * them by another network, so a node that is cut off from the cluster still responds.
 */
final class ContainerCluster implements AutoCloseable {
  private static final Path COMPOSE_FILE = Path.of("docker", "compose-cluster.yml");

  /** The engine's own network, which has a way to this machine. */
  private static final String NETWORK_OF_CLIENTS = "bridge";

  private final DockerClient engine = DockerClientFactory.lazyClient();

  /** The environment of each node, by its id. */
  private final Map<String, Map<String, String>> settings = readSettings();

  private final Network network =
      Network.builder().createNetworkCmdModifier(command -> command.withInternal(true)).build();
  private final Map<String, DataVolume> volumes = new LinkedHashMap<>();
  private final Map<String, HardenedContainer> nodes = new LinkedHashMap<>();
  private final Map<String, URI> uris = new ConcurrentHashMap<>();

  private static Map<String, Map<String, String>> readSettings() {
    JsonNode services;
    try (Reader file = Files.newBufferedReader(COMPOSE_FILE)) {
      Object document = new Yaml(new SafeConstructor(new LoaderOptions())).load(file);
      services = JsonMapper.shared().valueToTree(document).get("services");
    } catch (IOException e) {
      throw new AssertionError("the file for Docker Compose cannot be read", e);
    }
    Map<String, Map<String, String>> settings = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> service : services.properties()) {
      Map<String, String> environment = new LinkedHashMap<>();
      service
          .getValue()
          .get("environment")
          .properties()
          .forEach(variable -> environment.put(variable.getKey(), variable.getValue().asString()));
      settings.put(service.getKey(), environment);
    }
    return settings;
  }

  /** Starts all nodes with empty volumes, and waits until they are a cluster. */
  void start() {
    for (String id : ids()) {
      volumes.put(id, DataVolume.create());
      launch(id, VarveImage.name());
    }
    awaitWhole();
  }

  private void launch(String id, String image) {
    DataVolume volume = volumes.get(id);
    assertThat(volume).isNotNull();
    HardenedContainer node =
        HardenedContainer.launch(
            image,
            volume,
            container ->
                container
                    .withNetwork(network)
                    .withNetworkAliases(id)
                    .withEnv(settings.getOrDefault(id, Map.of())));
    nodes.put(id, node);
    engine
        .connectToNetworkCmd()
        .withNetworkId(NETWORK_OF_CLIENTS)
        .withContainerId(node.id())
        .exec();
    uris.put(id, node.uri());
  }

  List<String> ids() {
    return List.copyOf(settings.keySet());
  }

  HardenedContainer node(String id) {
    HardenedContainer node = nodes.get(id);
    assertThat(node).as(id).isNotNull();
    return node;
  }

  /** Where clients reach the nodes. A node that is started again has another port. */
  List<URI> uris() {
    return List.copyOf(uris.values());
  }

  /** Waits until all nodes are ready and know each other. */
  void awaitWhole() {
    nodes.values().forEach(HardenedContainer::awaitReady);
    await()
        .atMost(HardenedContainer.PATIENCE)
        .untilAsserted(
            () -> {
              for (HardenedContainer node : nodes.values()) {
                assertThat(node.api().get("/v1/cluster").json().get("members"))
                    .hasSize(nodes.size());
              }
            });
  }

  /** Waits until a node leads, and returns its id. */
  String awaitLeader() {
    return awaitLeaderOtherThan("");
  }

  /** Waits until a node other than {@code former} leads, by its own word, and returns its id. */
  String awaitLeaderOtherThan(String former) {
    return await()
        .atMost(HardenedContainer.PATIENCE)
        .until(
            () ->
                ids().stream().filter(id -> !id.equals(former) && leads(id)).findFirst().orElse(""),
            id -> !id.isEmpty());
  }

  private boolean leads(String id) {
    return node(id).api().get("/v1/cluster").json().path("leader").asString("").equals(id);
  }

  /** Has no other node reach this one, and this one no other. */
  void cutOff(String id) {
    engine
        .disconnectFromNetworkCmd()
        .withNetworkId(network.getId())
        .withContainerId(node(id).id())
        .exec();
  }

  /** Undoes {@link #cutOff}. */
  void connect(String id) {
    engine
        .connectToNetworkCmd()
        .withNetworkId(network.getId())
        .withContainerId(node(id).id())
        .withContainerNetwork(new ContainerNetwork().withAliases(id))
        .exec();
  }

  /** Slows down what a node sends to the others; see {@link SlowNetwork#begin}. */
  Optional<SlowNetwork> slowDown(String id) {
    InspectContainerResponse container = engine.inspectContainerCmd(node(id).id()).exec();
    String address =
        container.getNetworkSettings().getNetworks().values().stream()
            .filter(each -> network.getId().equals(each.getNetworkID()))
            .map(ContainerNetwork::getIpAddress)
            .findFirst()
            .orElseThrow();
    Long process = container.getState().getPidLong();
    assertThat(process).isNotNull();
    return SlowNetwork.begin(process, address);
  }

  /** Stops a node, and starts one of {@code image} on its volume. */
  void replace(String id, String image) {
    HardenedContainer former = node(id);
    assertThat(former.stop()).as("exit code of %s", id).isZero();
    former.close();
    launch(id, image);
  }

  @Override
  public void close() {
    nodes.values().forEach(HardenedContainer::close);
    volumes.values().forEach(DataVolume::close);
    network.close();
  }
}
