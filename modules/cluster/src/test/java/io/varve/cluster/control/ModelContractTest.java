package io.varve.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cluster.model.RaftView;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Runs the {@link RaftContract} on the model. */
final class ModelContractTest extends RaftContract {
  private final ModelNetwork network = new ModelNetwork(1);
  private final List<ModelServer> servers =
      Stream.of("n1", "n2", "n3").map(network::newServer).toList();

  ModelContractTest() {
    servers.forEach(ModelServer::start);
  }

  @Override
  String id(int node) {
    return servers.get(node).id;
  }

  @Override
  RaftView view(int node) {
    return servers.get(node).view();
  }

  @Override
  void bootstrap(int node) {
    servers.get(node).bootstrap();
  }

  @Override
  void add(int leader, int node) {
    servers.get(node).hasLog = true;
    servers.get(leader).add(id(node));
  }

  @Override
  void remove(int leader, int node) {
    servers.get(leader).remove(id(node));
  }

  @Override
  void completeFormation(int leader) {
    servers.get(leader).completeFormation();
  }

  @Override
  void transfer(int leader, int successor) {
    servers.get(leader).transferTo(id(successor));
  }

  @Override
  void campaign(int node, long term) {
    servers.get(node).campaignAgainst(term);
  }

  @Override
  void stop(int node) {
    servers.get(node).isUp = false;
  }

  @Override
  void start(int node) {
    servers.get(node).start();
  }

  @Override
  void until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      assertThat(network.nowMs).isLessThan(60_000);
      network.tick();
    }
  }
}
