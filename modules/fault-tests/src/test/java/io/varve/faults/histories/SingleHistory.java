package io.varve.faults.histories;

import io.varve.client.VarveClient;
import io.varve.faults.cluster.Api;
import io.varve.faults.histories.Txn.Outcome;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Records one history at a time through the Java client, beside other work, and checks it. */
public final class SingleHistory implements AutoCloseable {
  private static final int FEWEST_CLIENTS = 4;
  private static final int PACE_PER_CLIENT = 12;

  private final VarveClient client;
  private final Api node;
  private final HistoryRun.Plan plan;

  /**
   * Creates a recorder of at most {@code pace} transactions per second. The first and the last
   * state of a history are read from {@code url}, without the Java client.
   */
  public SingleHistory(VarveClient client, URI url, SSLContext trust, String token, int pace) {
    this.client = client;
    this.node = new Api(Api.newClient(trust), url, token);
    int clients = Math.max(FEWEST_CLIENTS, pace / PACE_PER_CLIENT);
    this.plan = new HistoryRun.Plan(List.of(), 0, clients, pace, "SERIALIZABLE", 0);
  }

  /**
   * Runs a workload for as long as {@code meanwhile} takes, and returns the number of committed
   * transactions. Throws {@link IllegalStateException} if the history is not strictly serializable.
   *
   * @param prefix of keys that do not exist yet
   * @param file receives the history
   */
  public long run(Workload workload, String prefix, Path file, Runnable meanwhile)
      throws IOException {
    try (Clients clients =
        new Clients(
            plan,
            ClientAttempt.through(client),
            Supplier::get,
            workload,
            prefix,
            new AtomicLong(),
            file)) {
      clients.start(List.of(node), new SplittableRandom());
      meanwhile.run();
      clients.finish(node);
    }
    Verdict verdict = Verdict.of(file);
    if (!verdict.isValid(false)) {
      throw new IllegalStateException(file.getFileName() + ": " + verdict.summary());
    }
    return verdict.count(Outcome.OK);
  }

  @Override
  public void close() {
    node.client().shutdownNow();
  }
}
