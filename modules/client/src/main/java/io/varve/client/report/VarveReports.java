package io.varve.client.report;

import io.varve.client.VarveScan;
import io.varve.client.internal.Internal;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.HttpTransport;
import io.varve.client.internal.http.RequestPaths;
import io.varve.client.internal.json.JsonBinding;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.json.ResponseJson;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * Sends and lists the reports of instances. Reports make no history, and need only the right to
 * read their prefixes. Thread-safe.
 */
public final class VarveReports {
  private static final String PATH = "/v1/reports";
  private static final Function<JsonNode, Received> RECEIVED =
      JsonBinding.to(
          Received.class,
          json ->
              json.put("age", Duration.ofMillis(ResponseJson.number(json, "ageMs")).toString()));

  private final HttpTransport transport;

  /** A report with the author of the caller that has sent it, such as {@code token:accounts}. */
  public record Received(String caller, VarveReport report, Duration age) {}

  /**
   * The reports that have not expired.
   *
   * @param complete false while reports may be missing, because the server has just begun to
   *     collect them
   */
  public record Listing(List<Received> reports, boolean complete) {}

  /**
   * Is not part of the API.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"exports", "InvalidBlockTag"})
  public VarveReports(HttpTransport transport) {
    this.transport = transport;
  }

  /**
   * Replaces the report of an instance. Makes one attempt, because the instance repeats its report
   * anyway.
   */
  public void send(VarveReport report) {
    JsonBody json =
        JsonBody.of("instance", report.instance())
            .and("state", report.state())
            .and("revision", report.revision())
            .and("appliedRevision", report.appliedRevision())
            .and("reason", report.reason());
    report.prefixes().forEach(json.putArray("prefixes")::add);
    transport.send(Call.of("POST", PATH, Call.Kind.ONCE).json(json), VarveReport.INTERVAL);
  }

  /**
   * Returns the reports of the instances that follow a key of the range, as far as the caller may
   * read these keys.
   */
  public Listing list(VarveScan range) {
    return transport
        .get(PATH + RequestPaths.range(range, null))
        .read(
            json ->
                new Listing(
                    ResponseJson.list(json.required("reports"), RECEIVED),
                    ResponseJson.isTrue(json, "complete")));
  }
}
