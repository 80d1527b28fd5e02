package io.varve.cluster.control;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.raft.LocalRaftServer;
import io.varve.cluster.raft.RaftSampler;
import io.varve.testing.FreePorts;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link RaftContract} on Ratis, with its corrections and without a controller. */
@Tag("system")
final class RatisContractTest extends RaftContract {
  private final Path directory;
  private final List<Member> members =
      FreePorts.find(3).stream()
          .map(
              port ->
                  new Member(
                      "n" + port,
                      InetSocketAddress.createUnresolved("localhost", port),
                      "localhost:1"))
          .toList();
  private final List<LocalRaftServer> servers = new ArrayList<>();

  RatisContractTest(@TempDir Path directory) {
    this.directory = directory;
    members.forEach(member -> servers.add(open(member)));
  }

  @AfterEach
  void close() {
    servers.forEach(LocalRaftServer::close);
  }

  private LocalRaftServer open(Member member) {
    Duration timeout = Duration.ofMillis(ModelServer.TIMEOUT_MS);
    var settings =
        new ClusterSettings(
            "test",
            member.id(),
            members,
            null,
            InetAddress.getLoopbackAddress(),
            member.address().getPort(),
            directory.resolve(member.id()),
            timeout,
            timeout,
            true,
            Duration.ZERO,
            null);
    return new LocalRaftServer(settings, BaseStateMachine::new, (_, _) -> {});
  }

  private LocalRaftServer ready(int leader) {
    until(() -> requireNonNull(servers.get(leader).division()).getInfo().isLeaderReady());
    return servers.get(leader);
  }

  @Override
  String id(int node) {
    return servers.get(node).id().toString();
  }

  @Override
  RaftView view(int node) {
    return RaftSampler.sample(servers.get(node));
  }

  @Override
  void bootstrap(int node) {
    servers.get(node).bootstrap();
  }

  @Override
  void add(int leader, int node) {
    servers.get(node).prepareToJoin(Map.of());
    ready(leader)
        .setMembers(
            Stream.concat(
                    ready(leader).members().stream(), Stream.of(members.get(node).toPeer(id(node))))
                .toList());
  }

  @Override
  void remove(int leader, int node) {
    ready(leader)
        .setMembers(
            ready(leader).members().stream()
                .filter(each -> !each.getId().toString().equals(id(node)))
                .toList());
  }

  @Override
  void completeFormation(int leader) {
    ready(leader).resetPriorities();
  }

  @Override
  void transfer(int leader, int successor) {
    ready(leader).transferLeadership(id(successor));
  }

  @Override
  void campaign(int node, long term) {
    var _ = servers.get(node).campaign(term);
  }

  @Override
  void stop(int node) {
    servers.get(node).close();
  }

  @Override
  void start(int node) {
    servers.set(node, open(members.get(node)));
  }

  @Override
  void until(BooleanSupplier condition) {
    // A node whose peers refuse its connections is a candidate for only a few milliseconds at a
    // time.
    await()
        .pollInSameThread()
        .pollInterval(Duration.ofNanos(200_000))
        .until(condition::getAsBoolean);
  }
}
