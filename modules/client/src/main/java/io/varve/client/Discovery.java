package io.varve.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The locks and queues that {@link VarveClient#discover} has found.
 *
 * @param locks the names of the locks that have a holder or a waiter, sorted
 * @param queues the names of the queues that have a job or a dead letter, sorted
 * @param skipped the large folders that were searched only in part; pass one as the prefix to
 *     search it
 * @param stoppedAt the key at which the search reached its limit; null if it did not
 */
public record Discovery(
    List<String> locks, List<String> queues, List<String> skipped, @Nullable VarveKey stoppedAt) {
  public Discovery {
    locks = List.copyOf(locks);
    queues = List.copyOf(queues);
    skipped = List.copyOf(skipped);
  }
}
