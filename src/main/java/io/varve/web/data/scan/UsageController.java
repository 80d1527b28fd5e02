package io.varve.web.data.scan;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.api.ErrorCode;
import io.varve.mvcc.usage.Usage;
import io.varve.mvcc.usage.UsageSurvey;
import io.varve.security.access.Action;
import io.varve.store.MvccTransactionManager;
import io.varve.web.auth.DataApi;
import io.varve.web.http.GetJson;
import io.varve.web.json.Bytes;
import io.varve.web.json.JsonResponder;
import io.varve.web.limits.Bulkheads;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiParams;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiCall;
import io.varve.web.request.ServedBy;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells which folders take the space of the store. */
@DataApi("Ranges and history")
@ServedBy(ServedBy.Node.ANY_CURRENT)
record UsageController(
    MvccTransactionManager transactions,
    Bulkheads bulkheads,
    WorkPools pools,
    JsonResponder responses) {
  private static final int DEFAULT_LIMIT = 100;

  @Operation(
      summary = "Estimate the size of each folder",
      description =
          "Lists the largest folders, keys and queues directly below a prefix. A folder ends with"
              + " `/` or `:`. Only what the caller may read is counted. Sizes are bytes before"
              + " compression, and the numbers of a large folder are estimated from samples.")
  @ApiParams.KeyEncoding
  @Parameter(
      name = "prefix",
      description = "The folder to look into; by default, the top level.",
      example = "users/")
  @Parameter(
      name = "limit",
      description = "The maximum number of items.",
      schema =
          @Schema(
              type = "integer",
              format = "int32",
              minimum = "1",
              maximum = "" + UsageSurvey.MAX_ITEMS,
              defaultValue = "" + DEFAULT_LIMIT),
      example = "10")
  @ApiErrors(ErrorCode.KEY_TOO_LARGE)
  @ApiResult(value = "The total, and the largest items.", body = UsageResponse.class)
  @GetJson("/v1/usage")
  void getUsage(ApiCall call) throws IOException {
    Key prefix = call.query().key("prefix");
    int limit = call.query().count("limit", DEFAULT_LIMIT, UsageSurvey.MAX_ITEMS);
    call.caller().requireSome(Action.READ, prefix == null ? KeyRange.ALL : KeyRange.prefix(prefix));
    UsageResponse body =
        bulkheads.scan(
            () -> {
              UsageSurvey survey =
                  transactions.usage(prefix, call.caller().principal().of(Action.READ));
              for (boolean hasMore = pools.work(survey::step); hasMore; ) {
                call.budget().resize(survey.heapBytes());
                hasMore = pools.next(survey::step);
              }
              return new UsageResponse(
                  UsageJson.of(survey.total()),
                  survey.largest(limit).stream().map(ItemJson::of).toList(),
                  survey.hasMoreThan(limit) ? true : null);
            });
    responses.send(call, body, body.items().size());
  }

  @Schema(description = "The contents of a folder.")
  record UsageResponse(
      @Doc("The sum of all items, listed or not.") UsageJson total,
      @Doc("The largest items, the largest first.") List<ItemJson> items,
      @Doc("True if there are further items; otherwise omitted.") @Nullable Boolean more) {}

  @Schema(name = "UsageItem", description = "A folder, or a single key or queue.")
  record ItemJson(
      @Doc("The prefix of the folder, or the whole name.") @Doc.Example("users/ada/") Bytes name,
      @Doc("Its contents.") UsageJson usage) {
    static ItemJson of(UsageSurvey.Item item) {
      return new ItemJson(Bytes.of(item.range().first()), UsageJson.of(item.usage()));
    }
  }

  @Schema(name = "Usage", description = "Keys, history and jobs, with their sizes in bytes.")
  record UsageJson(
      @Doc("The number of live keys.") @Doc.Example("1200") long keys,
      @Doc("The size of these keys and their values.") @Doc.Example("96000") long liveBytes,
      @Doc("The size of the older versions.") @Doc.Example("310000") long historyBytes,
      @Doc("The number of jobs, including dead letters.") @Doc.Example("3") long jobs,
      @Doc("The size of these jobs.") @Doc.Example("420") long jobBytes) {
    static UsageJson of(Usage usage) {
      return new UsageJson(
          usage.keys(), usage.liveBytes(), usage.historyBytes(), usage.jobs(), usage.jobBytes());
    }
  }
}
