package io.varve.client;

import java.time.Duration;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends and lists the reports of instances. Reports make no history, and need only the right to
 * read their prefixes. Thread-safe.
 */
public final class VarveReports {
  private static final String PATH = "/v1/reports";

  private final HttpTransport transport;

  /** A report with the author of the caller that has sent it, such as {@code token:accounts}. */
  public record Received(String caller, Report report, Duration age) {}

  /**
   * The reports that have not expired.
   *
   * @param complete false while reports may be missing, because the server has just begun to
   *     collect them
   */
  public record Listing(List<Received> reports, boolean complete) {}

  VarveReports(HttpTransport transport) {
    this.transport = transport;
  }

  /**
   * Replaces the report of an instance. Makes one attempt, because the instance repeats its report
   * anyway.
   */
  public void send(Report report) {
    ObjectNode json =
        RequestJson.object()
            .put("instance", report.instance())
            .put("state", report.state().name())
            .put("revision", report.revision())
            .put("appliedRevision", report.appliedRevision())
            .put("reason", report.reason());
    report.prefixes().forEach(json.putArray("prefixes")::add);
    transport.send(
        Call.of("POST", PATH, Call.Kind.ONCE).json(RequestJson.bytes(json)), Report.INTERVAL);
  }

  /**
   * Returns the reports of the instances that follow a key of the range, as far as the caller may
   * read these keys.
   */
  public Listing list(Scan range) {
    return transport
        .send(
            Call.read(
                PATH
                    + RequestPaths.scan(
                        new Scan(range.prefix(), range.start(), range.end(), false, null), null)))
        .read(
            json ->
                new Listing(
                    ResponseJson.list(json.required("reports"), VarveReports::received),
                    ResponseJson.isTrue(json, "complete")));
  }

  private static Received received(JsonNode item) {
    JsonNode json = item.required("report");
    return new Received(
        ResponseJson.text(item, "caller"),
        new Report(
            ResponseJson.text(json, "instance"),
            ResponseJson.list(json.required("prefixes"), JsonNode::stringValue),
            Report.State.valueOf(ResponseJson.text(json, "state")),
            ResponseJson.number(json, "revision"),
            ResponseJson.numberOrNull(json, "appliedRevision"),
            ResponseJson.textOrNull(json, "reason")),
        Duration.ofMillis(ResponseJson.number(item, "ageMs")));
  }
}
