package io.varve.cluster.model;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The voters of a cluster. All majorities are counted here.
 *
 * @param current the ids of the members
 * @param previous the members before a change that is in progress; otherwise empty
 */
public record Quorum(List<String> current, List<String> previous) {
  /** Returns the quorum of members that are not being changed. */
  public static Quorum of(List<String> members) {
    return new Quorum(members, List.of());
  }

  /** Returns the smallest majority of this many members. */
  public static int majorityOf(int members) {
    return members / 2 + 1;
  }

  /**
   * Whether a majority agrees. During a change, both the old and the new members need a majority.
   */
  public boolean isReached(Predicate<String> agrees) {
    return isMajority(current, agrees) && (previous.isEmpty() || isMajority(previous, agrees));
  }

  private static boolean isMajority(List<String> members, Predicate<String> agrees) {
    int votes = 0;
    for (String member : members) {
      votes += agrees.test(member) ? 1 : 0;
    }
    return votes >= majorityOf(members.size());
  }

  /** Returns the old and the new members. */
  public List<String> voters() {
    return previous.isEmpty()
        ? current
        : Stream.concat(current.stream(), previous.stream()).distinct().toList();
  }

  /** Returns the quorum after the removal of a member. */
  public Quorum without(String member) {
    return of(current.stream().filter(each -> !each.equals(member)).toList());
  }
}
