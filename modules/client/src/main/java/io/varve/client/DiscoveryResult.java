package io.varve.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The locks and queues that {@link VarveClient#discover} has found.
 *
 * @param locks the sorted names of the locks that have a holder or a waiter
 * @param queues the sorted names of the queues that have a job or a dead letter
 * @param skipped the large folders that were searched only in part. To search such a folder, pass
 *     it as the prefix of another search
 * @param stoppedAt the key at which the search stopped because it reached its limit, or null if the
 *     search did not reach the limit
 */
public record DiscoveryResult(
    List<String> locks, List<String> queues, List<String> skipped, @Nullable VarveKey stoppedAt) {
  public DiscoveryResult {
    locks = List.copyOf(locks);
    queues = List.copyOf(queues);
    skipped = List.copyOf(skipped);
  }
}
