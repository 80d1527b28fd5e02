package io.varve.cluster.peer;

import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.HttpAddress;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.model.ShutdownPhase;
import io.varve.cluster.proto.HandshakeResponse;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Converts a {@link Handshake} to and from its message. */
final class HandshakeCodec {
  private HandshakeCodec() {}

  /** Encodes a handshake; {@code timeMs} is the time on the clock of this node. */
  static HandshakeResponse encode(Handshake own, long timeMs) {
    return HandshakeResponse.newBuilder()
        .setFormat(own.format())
        .setTimeMs(timeMs)
        .setClusterName(own.clusterName())
        .setNodeId(own.nodeId())
        .setIncarnation(own.incarnation())
        .setProcess(own.process())
        .setInCluster(own.isInCluster())
        .addAllMembers(own.members())
        .setState(Objects.toString(own.state(), ""))
        .setOldestRead(own.oldestRead())
        .setStoreFormat(own.storeFormat())
        .setShutdownPhase(own.shutdownPhase().name())
        .setHttpPort(own.httpPort())
        .putAllLinkProblems(own.linkProblems())
        .putAllSettingDigests(own.profile().settings())
        .addAllApiCertificates(own.profile().apiCertificates())
        .setHttpAddresses(HttpAddress.encode(own.httpAddresses()))
        .setRemoving(own.removing())
        .build();
  }

  /** Decodes a handshake that was requested at {@code sentMs} and arrived at {@code receivedMs}. */
  static Handshake decode(HandshakeResponse other, long sentMs, long receivedMs) {
    long timeMs = other.getTimeMs();
    return new Handshake(
        other.getFormat(),
        other.getClusterName(),
        other.getNodeId(),
        other.getIncarnation(),
        other.getProcess(),
        other.getInCluster(),
        List.copyOf(other.getMembersList()),
        timeMs < sentMs ? timeMs - sentMs : Math.max(0, timeMs - receivedMs),
        stateOf(other.getState()),
        other.getOldestRead(),
        other.getStoreFormat(),
        ShutdownPhase.valueOf(other.getShutdownPhase()),
        other.getHttpPort(),
        other.getLinkProblemsMap(),
        new NodeProfile(other.getSettingDigestsMap(), Set.copyOf(other.getApiCertificatesList())),
        HttpAddress.decode(other.getHttpAddresses()),
        other.getRemoving());
  }

  private static @Nullable MemberState stateOf(String name) {
    return Arrays.stream(MemberState.values())
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElse(null);
  }
}
