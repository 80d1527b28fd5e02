package io.varve.client;

import java.util.Map;

/**
 * The result of comparing the stores of a cluster.
 *
 * @param ok whether every node has the same digest
 * @param revision the revision at which the nodes were compared
 * @param verdicts by the id of each node: {@code AGREES}, {@code DIFFERS}, {@code UNDECIDED} if
 *     there is no majority, or {@code UNAVAILABLE} if the node has no digest
 * @param json the server's whole response, with the members that have no component here
 */
public record ComparisonReport(
    boolean ok, long revision, Map<String, String> verdicts, String json) {
  public ComparisonReport {
    verdicts = Map.copyOf(verdicts);
  }
}
