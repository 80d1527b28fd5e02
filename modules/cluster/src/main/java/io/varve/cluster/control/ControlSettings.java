package io.varve.cluster.control;

import io.varve.cluster.model.Handshake;
import java.util.List;

/**
 * What a {@link NodeController} knows from the start of its process.
 *
 * @param memberId the id of this node and its disk, as in {@link Handshake#memberId}
 * @param hasOwnData whether the store has data that did not come from a cluster
 * @param awaited the nodes of the last {@link Action.RememberCluster}
 */
public record ControlSettings(
    String memberId,
    long electionTimeoutMs,
    boolean hasMembersFile,
    boolean hasOwnData,
    List<String> awaited) {}
