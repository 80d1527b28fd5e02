package io.varve.web.reports;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.StoreErrors;
import io.varve.model.capacity.HeapShare;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.web.auth.DataApi;
import io.varve.web.http.GetJson;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;

/** Takes and lists the reports of instances. */
@DataApi("Ranges and history")
final class ReportsController {
  private static final String PATH = "/v1/reports";

  private final ReportTable table = new ReportTable(System::nanoTime, HeapShare.of(32, 32 << 20));
  private final MvccTransactionManager transactions;

  ReportsController(MvccTransactionManager transactions) {
    this.transactions = transactions;
  }

  @Operation(
      summary = "Report the configuration of an instance",
      description =
          "Replaces the last report of the instance. Send a report after each change, and every 5"
              + " s; it expires after 30 s. A report makes no commit, and needs only the right to"
              + " read its prefixes.")
  @ApiResult("The report was taken.")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  @PostMapping(path = PATH, consumes = MediaType.APPLICATION_JSON_VALUE)
  void sendReport(ApiCall call, @RequestBody ReportJson body) {
    Caller caller = call.caller();
    caller.requireSome(Action.READ);
    body.check();
    body.prefixes().forEach(prefix -> caller.requireReader(ReportJson.rangeOf(prefix)));
    if (body.revision() > transactions.visible().value()) {
      throw StoreErrors.malformed(
          "revision", "The store has not reached this revision. Read the prefixes again.");
    }
    table.put(caller.principal().id(), caller.name(), body);
  }

  @Operation(
      summary = "List the reports of instances",
      description =
          "Returns the reports of the instances that follow a key of the range that the caller may"
              + " read. Any reader can send a report, so trust a report only as far as its"
              + " `caller`.")
  @ApiParams.Range
  @ApiResult("The reports.")
  @GetJson(PATH)
  ReportsResponse listReports(ApiCall call) {
    KeyRange range = call.query().range();
    KeyRanges asked = call.caller().readableIn(range);
    KeyRanges readable = call.caller().principal().of(Action.READ);
    ReportTable.Listing all = table.list();
    List<ReceivedJson> found =
        all.rows().stream()
            .filter(row -> !row.report().within(asked).prefixes().isEmpty())
            .map(
                row ->
                    new ReceivedJson(
                        row.author(),
                        TimeUnit.NANOSECONDS.toMillis(all.nowNanos() - row.receivedNanos()),
                        row.report().within(readable)))
            .sorted(
                Comparator.comparing(ReceivedJson::caller)
                    .thenComparing(each -> each.report().instance()))
            .toList();
    call.budget().add(found.stream().mapToLong(each -> each.report().heapBytes()).sum());
    return new ReportsResponse(found, all.isComplete());
  }

  @Schema(name = "Reports", description = "The reports that have not expired.")
  record ReportsResponse(
      @Doc("The reports, sorted by caller and instance.") List<ReceivedJson> reports,
      @Doc(
              "False for the first 10 s in which a node collects reports, as after a change of the"
                  + " leader. Reports may be missing then.")
          boolean complete) {}

  @Schema(name = "ReceivedReport", description = "A report and its sender.")
  record ReceivedJson(
      @Doc("The author of the authenticated caller that has sent the report.")
          @Doc.Example("token:accounts")
          String caller,
      @Doc("The time since the report arrived, in milliseconds.") @Doc.Example("1200") long ageMs,
      @Doc(
              "The report, without the prefixes that you may not read. It has its `reason` only if"
                  + " you may read all keys of its prefixes.")
          ReportJson report) {}
}
