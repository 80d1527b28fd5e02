package io.varve.model.history;

import io.varve.model.KeyRange;
import java.util.ArrayList;
import java.util.List;

/**
 * The logged state of retention. Only the leader of a cluster logs more than the policy. Immutable.
 *
 * @param cutoffs one for each part of {@link RetentionPolicy#byKey}, or none
 * @param safePoints the highest cutoffs ever logged; at and above these revisions, reads give the
 *     same result on all stores
 * @param orders the last prunes that were requested with a rule of their own, oldest first
 */
public record RetentionState(
    RetentionPolicy policy, List<Cutoff> cutoffs, SafePoints safePoints, List<PruneOrder> orders) {
  /**
   * The number of orders that the state keeps. A store that falls further behind misses the oldest
   * orders, and keeps the versions that those orders would have removed.
   */
  private static final int MAX_ORDERS = 100;

  /**
   * Throws {@link IllegalArgumentException} if the cutoffs do not match the ranges of the policy.
   */
  public RetentionState {
    cutoffs = List.copyOf(cutoffs);
    orders = List.copyOf(orders);
    if (!cutoffs.isEmpty() && cutoffs.size() != policy.byKey().parts().size()) {
      throw new IllegalArgumentException("There must be one cutoff for each range of the policy.");
    }
  }

  /** Returns this state under another policy, without cutoffs. */
  public RetentionState with(RetentionPolicy changed) {
    return new RetentionState(changed, List.of(), safePoints, orders);
  }

  /** Returns this state with other cutoffs, and the safe points that they require. */
  public RetentionState with(List<Cutoff> changed) {
    List<RangeMap.Part<RetentionPolicy.Applied>> parts = policy.byKey().parts();
    SafePoints raised = safePoints;
    for (int i = 0; i < changed.size(); i++) {
      raised = raised.raise(parts.get(i).range(), changed.get(i).highest());
    }
    return new RetentionState(policy, changed, raised, orders);
  }

  /** Returns this state with one more order, and the safe points that it requires. */
  public RetentionState with(PruneOrder changed) {
    SafePoints raised = safePoints;
    for (KeyRange range : changed.keys().ranges()) {
      raised = raised.raise(range, changed.cutoff());
    }
    List<PruneOrder> all = new ArrayList<>(orders);
    all.removeIf(changed::covers);
    all.add(changed);
    return new RetentionState(
        policy, cutoffs, raised, all.subList(Math.max(0, all.size() - MAX_ORDERS), all.size()));
  }
}
