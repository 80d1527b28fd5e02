package io.varve.etcd.server;

import io.grpc.Status;
import io.varve.etcd.model.EtcdException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The calls of etcd's client port that Varve does not implement, each with its alternative. */
final class UnimplementedCalls {
  /**
   * The message for a group of calls. {@code path} matches their paths in gRPC and in the gateway.
   */
  private record Remedy(Pattern path, String text) {
    Remedy(String path, String text) {
      this(Pattern.compile(path), text);
    }
  }

  private static final String MAINTENANCE = "/etcdserverpb\\.Maintenance/";
  private static final String GATEWAY = "/v3(?:alpha|beta)?/";

  private static final List<Remedy> REMEDIES =
      List.of(
          new Remedy(
              MAINTENANCE + "Snapshot|" + GATEWAY + "maintenance/snapshot",
              "Varve writes no snapshot in the format of etcd. Run varve backup instead."),
          new Remedy(
              MAINTENANCE + "Hash(?:KV)?|" + GATEWAY + "maintenance/hash(?:kv)?",
              "Varve has no hash in the format of etcd. Run varve verify, or POST"
                  + " /v1/admin/cluster/compare to compare the nodes."),
          new Remedy(
              MAINTENANCE + "MoveLeader|" + GATEWAY + "maintenance/transfer-leadership",
              "Varve does not move the leader through this API. Run varve member transfer"
                  + " instead."),
          new Remedy(
              MAINTENANCE + "Downgrade|" + GATEWAY + "maintenance/downgrade",
              "Varve does not support etcd's downgrade. To undo an upgrade of Varve,"
                  + " run varve restore with the earlier version."),
          new Remedy(
              "/etcdserverpb\\.Cluster/.*|" + GATEWAY + "cluster/.*",
              "Varve does not change members through this API. Run varve member instead."),
          new Remedy(
              "/etcdserverpb\\.Auth/.*|" + GATEWAY + "auth/.*",
              "Varve has no users and roles of etcd. Set varve.security.tokens, and log in with a"
                  + " token as the password."),
          new Remedy(
              "/etcdserverpb\\.KV/RangeStream",
              "Varve does not stream a range. Call Range with a limit instead."),
          new Remedy(
              "/metrics",
              "Varve has metrics of its own. Read /actuator/prometheus on its HTTP port instead."),
          new Remedy(
              "/debug/.*|/config/.*",
              "Varve has no debug pages of etcd. Run varve status instead."),
          new Remedy("/v2(?:/.*)?", "Varve has only the v3 API. Use a client of that API."));

  private UnimplementedCalls() {}

  /** Returns the error for a path that only etcd implements, or null for any other path. */
  static @Nullable EtcdException errorOf(String path) {
    return REMEDIES.stream()
        .filter(remedy -> remedy.path().matcher(path).matches())
        .map(remedy -> new EtcdException(Status.Code.UNIMPLEMENTED, remedy.text()))
        .findFirst()
        .orElse(null);
  }
}
