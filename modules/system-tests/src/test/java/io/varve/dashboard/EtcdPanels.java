package io.varve.dashboard;

import static io.varve.dashboard.Panel.lines;

/** Panels about the etcd API. They have no data unless it is enabled. */
final class EtcdPanels {
  private static final String COUNT = "short";
  private static final String RATE = "ops";

  private EtcdPanels() {}

  static Panel[] etcd() {
    return new Panel[] {
      lines("etcd calls", RATE)
          .shows("Calls a second over gRPC and the JSON gateway, by method.")
          .query(
              "{{method}}", "sum by (method) (rate(varve_etcd_calls_seconds_count{$here}[$rate]))")
          .whenBad(
              "Many ranges after a quiet time: clients list again, since their watches ended."),
      lines("etcd errors", RATE)
          .shows("Calls a second that got an error, by gRPC status.")
          .query("{{code}}", "sum by (code) (rate(varve_etcd_errors_total{$here}[$rate]))")
          .whenBad(
              "Unavailable: see the cluster. Out of range: raise `varve.prune.keep-age`."
                  + " Resource exhausted: see the disk and write stalls."),
      lines("etcd latency", "s")
          .shows(
              "The 99th percentile of the time of a call. Locks and elections, which wait, are left"
                  + " out.")
          .query(
              "{{method}}",
              "histogram_quantile(0.99, sum by (method, le) (rate(varve_etcd_calls_seconds_bucket"
                  + "{method!~\"lock|election\",$here}[$rate])))")
          .whenBad("put, txn: the disk or the network between nodes. range: lists of many keys."),
      lines("etcd watches and leases", COUNT)
          .wide()
          .shows("Open watches on each node, and the leases, which the leader holds.")
          .query("watches on {{instance}}", "sum by (instance) (varve_etcd_watches{$here})")
          .query("leases", "max(varve_etcd_leases{$here})")
          .whenBad(
              "If one only rises, a client leaks them. Leases that drop at once: clients were cut"
                  + " off."),
      lines("etcd events", RATE)
          .wide()
          .shows("Events a second that each node sends to watches.")
          .query("{{instance}}", "sum by (instance) (rate(varve_etcd_events_total{$here}[$rate]))")
          .whenBad("If one node sends most of them, give the clients the endpoints of all nodes."),
    };
  }
}
