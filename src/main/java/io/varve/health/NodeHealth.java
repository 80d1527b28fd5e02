package io.varve.health;

import io.varve.backup.ContinuousBackup;
import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.replica.DivergenceMarker;
import io.varve.model.status.StoreState;
import io.varve.store.StoreManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/**
 * Evaluates the health of this node. The status, the health endpoint, the command line and the
 * console all show this verdict. Thread-safe; it waits for neither the disk nor the network.
 *
 * @param jobErrors for each job name, supplies the error of the job's last run, or null
 * @param backupInterval the time between two uploads of the log
 */
public record NodeHealth(
    StoreManager stores,
    WritesHealthIndicator writes,
    Map<String, Supplier<@Nullable String>> jobErrors,
    @Nullable ClusterNode cluster,
    @Nullable ContinuousBackup backup,
    Duration backupInterval)
    implements HealthIndicator {
  /** How far the backup may lag beyond its upload interval, which allows for a slow upload. */
  private static final Duration BACKUP_GRACE = Duration.ofMinutes(5);

  /** How well a node serves. */
  public enum State {
    /** The node serves reads and writes, and nothing needs attention. */
    HEALTHY,
    /** The node serves reads, but something needs attention. */
    DEGRADED,
    /** The node serves no requests. */
    UNAVAILABLE
  }

  /**
   * A verdict, with a sentence for each problem, the worst first. No sentence has a key, a path or
   * a URL.
   */
  public record Verdict(State state, List<String> problems) {}

  /** Returns the current verdict. */
  public Verdict judge() {
    String outage = outage();
    List<String> problems =
        Stream.of(
                Stream.ofNullable(outage),
                cluster == null ? Stream.<String>empty() : cluster.refusals().stream(),
                Stream.ofNullable(writeProblem()),
                Stream.ofNullable(backupProblem()),
                memberProblems(),
                failoverProblems(),
                jobProblems(),
                Stream.ofNullable(historyProblem()))
            .flatMap(Function.identity())
            .toList();
    return new Verdict(
        outage != null ? State.UNAVAILABLE : problems.isEmpty() ? State.HEALTHY : State.DEGRADED,
        problems);
  }

  private @Nullable String outage() {
    StoreState state = stores.state();
    if (cluster != null && cluster.state() == MemberState.DIVERGED) {
      return DivergenceMarker.REFUSAL;
    } else if (state != StoreState.OPEN
        && state != StoreState.FOLLOWING
        && state != StoreState.READ_ONLY) {
      return "The store is %s. %s".formatted(state, stores.stateReason()).strip();
    } else if (cluster != null && cluster.leader() == null) {
      return "This node knows no leader. The cluster takes no writes until a majority elects one.";
    }
    return cluster == null || cluster.isReady()
        ? null
        : "This node is %s, and serves no requests.".formatted(cluster.state());
  }

  private @Nullable String writeProblem() {
    if (stores.state() == StoreState.READ_ONLY) {
      return "The store is read-only. " + stores.stateReason();
    }
    return stores.state() == StoreState.OPEN && !writes.health().getStatus().equals(Status.UP)
        ? "Writes are refused. Check the disk, and the limit on the size of the store."
        : null;
  }

  private @Nullable String backupProblem() {
    if (backup == null) {
      return null;
    } else if (backup.error() != null) {
      return "The backup fails. Run varve backup list to see why.";
    } else if (backup.retentionError() != null) {
      return "The backup cannot delete its old objects. Run varve backup list to see why.";
    }
    Duration age = backup.age();
    return age.compareTo(backupInterval.multipliedBy(2).plus(BACKUP_GRACE)) > 0
        ? "The backup lacks the last %s minutes. Run varve backup list.".formatted(age.toMinutes())
        : null;
  }

  private Stream<String> memberProblems() {
    return cluster == null
        ? Stream.empty()
        : cluster.status().members().stream()
            .filter(
                member ->
                    member.state() != MemberState.LEADER && member.state() != MemberState.FOLLOWER)
            .map(
                member ->
                    "Node %s is %s."
                        .formatted(
                            member.member().id(), Objects.toString(member.state(), "unreachable")));
  }

  /** Names no address, because the health endpoint needs no token. */
  private Stream<String> failoverProblems() {
    if (cluster == null || !cluster.isReady()) {
      return Stream.empty();
    }
    List<String> differences = cluster.differences();
    return differences.containsAll(cluster.failoverProblems())
        ? differences.stream()
        : Stream.concat(
            Stream.of("A failover is at risk. Run varve member ls to see why."),
            differences.stream());
  }

  private @Nullable String historyProblem() {
    return stores.latest().store().retention().wasHistoryShortened()
        ? "History is shortened for lack of space."
        : null;
  }

  private Stream<String> jobProblems() {
    return new TreeMap<>(jobErrors)
        .entrySet().stream()
            .filter(job -> job.getValue().get() != null)
            .map(job -> "The last %s failed. See the log of the server.".formatted(job.getKey()));
  }

  /**
   * Reports the verdict. The worst status is {@code DEGRADED}, because only the probes decide about
   * restarts and traffic.
   */
  @Override
  public Health health() {
    Verdict verdict = judge();
    return (verdict.state == State.HEALTHY ? Health.up() : Health.status(State.DEGRADED.name()))
        .withDetail("state", verdict.state.name())
        .withDetail("problems", verdict.problems)
        .build();
  }
}
