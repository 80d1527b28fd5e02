package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Hidden;
import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.ClusterStatus.MemberStatus;
import io.varve.web.auth.Requires;
import io.varve.web.http.GetJson;
import io.varve.web.limits.Upkeep;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.RestController;

/**
 * Tells client libraries which members no longer respond to the leader; see
 * docs/reference/client-protocol.md. Followers forward the call like a write, so only a leader that
 * is in contact with a majority responds.
 */
@Hidden
@RestController
@Requires(Requires.Permission.AUTHENTICATED)
final class SilentMembersController {
  /** A shorter silence is not reported, even with a shorter election timeout. */
  private static final long MIN_SILENT_MS = 1000;

  private final @Nullable ClusterNode node;
  private final long limitMs;

  SilentMembersController(@Nullable ClusterNode node, @Nullable ClusterSettings settings) {
    this.node = node;
    this.limitMs =
        Math.max(MIN_SILENT_MS, settings == null ? 0 : settings.electionTimeout().toMillis());
  }

  record SilentMember(String id, long silentMs) {}

  /** The leader, which is omitted for a standalone store, and the members that it does not hear. */
  record SilentMembers(@Nullable String leader, List<SilentMember> members) {}

  @GetJson(Upkeep.CLIENT_PROBE)
  SilentMembers getSilentMembers() {
    if (node == null) {
      return new SilentMembers(null, List.of());
    }
    List<SilentMember> silent = new ArrayList<>();
    for (MemberStatus status : node.status().members()) {
      Long silentMs = status.silentMs();
      if (silentMs != null && silentMs >= limitMs) {
        silent.add(new SilentMember(status.member().id(), silentMs));
      }
    }
    return new SilentMembers(node.nodeId(), silent);
  }
}
