package io.varve.cluster.control;

import io.varve.cluster.model.Member;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The time, the randomness and the links of {@link ModelServer}s. */
final class ModelNetwork {
  static final long TICK_MS = 50;

  final RandomGenerator random;
  final Map<String, ModelServer> servers = new LinkedHashMap<>();

  /** The pairs of node ids that cannot reach each other. */
  final Set<Set<String>> cuts = new HashSet<>();

  long nowMs;
  ModelLog committed = ModelLog.EMPTY;

  ModelNetwork(long seed) {
    random = new SplittableRandom(seed);
  }

  ModelServer newServer(String memberId) {
    var server = new ModelServer(memberId, this);
    servers.put(memberId, server);
    return server;
  }

  boolean isCut(String from, String to) {
    return !cuts.isEmpty()
        && cuts.contains(Set.copyOf(List.of(Member.idOf(from), Member.idOf(to))));
  }

  @Nullable ModelServer reach(ModelServer from, String to) {
    ModelServer other = servers.get(to);
    return other != null && other.isRunning() && !isCut(from.id, to) ? other : null;
  }

  void commit(ModelLog log) {
    Violation.check(
        log.startsWith(committed) || committed.startsWith(log), "no committed entry is lost");
    committed = log.index > committed.index ? log : committed;
  }

  void tick() {
    nowMs += TICK_MS;
    servers.values().forEach(ModelServer::tick);
  }
}
