package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.jobs.CompactJob;
import io.varve.jobs.JobTotals;
import io.varve.jobs.MaintenanceJobs;
import io.varve.jobs.PruneJob;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.ownership.OwnedRange;
import io.varve.store.StoreManager;
import io.varve.web.auth.Requires;
import io.varve.web.http.FieldValidation;
import io.varve.web.http.PostJson;
import io.varve.web.json.Bytes;
import io.varve.web.limits.WorkPools;
import io.varve.web.openapi.ApiErrors;
import io.varve.web.openapi.ApiResult;
import io.varve.web.openapi.Doc;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Runs maintenance on demand, with the same jobs as the timers. */
@RestController
@Requires(Requires.Permission.OPERATE)
@Tag(name = "Admin", description = "Maintenance, statistics and limits.")
record MaintenanceController(
    MaintenanceJobs jobs,
    PruneJob pruneJob,
    StoreManager stores,
    List<OwnedRange> owned,
    WorkPools pools) {
  @Operation(summary = "Write unflushed data to SST files")
  @ApiErrors({ErrorCode.JOB_RUNNING, ErrorCode.DISK_FULL})
  @ApiResult("The result of this flush.")
  @ServedBy(ServedBy.Node.LOCAL)
  @PostMapping(path = "/v1/admin/flush", produces = MediaType.APPLICATION_JSON_VALUE)
  JobJson.Flush flush() {
    return JobJson.Flush.of(JobTotals.of(pools.job(jobs.flush()::runNow)));
  }

  @Operation(
      summary = "Remove old versions",
      description =
          "Removes versions that neither the retention nor a hold protects. The"
              + " body and all of its fields are optional. Without `key`, `prefix`,"
              + " `keepVersions` and `keepAge`, the retention in force applies. With any"
              + " of these fields, the call requires the role `admin` unless it is a dry"
              + " run, and it prunes keys under a retention rule only if `prefix` names"
              + " those keys. If `prefix` is not the prefix of a rule, the caller must"
              + " also be allowed to read the keys with that prefix. In a cluster, the"
              + " leader runs the call, and every other node then prunes the same"
              + " versions.")
  @ApiErrors({ErrorCode.JOB_RUNNING, ErrorCode.DISK_FULL})
  @ApiResult("The result of this prune.")
  @PostJson("/v1/admin/prune")
  JobJson.Prune prune(
      ApiRequest request, @RequestBody(required = false) @Nullable PruneRequest body) {
    PruneRequest asked = body == null ? new PruneRequest(null, null, null, null, null) : body;
    boolean dryRun = Boolean.TRUE.equals(asked.dryRun());
    KeySelection keys = KeySelection.of(asked.key(), asked.prefix());
    Key prefix = keys == null ? null : keys.key();
    RetentionPolicy policy = stores.store().retention().policy();
    RetentionPolicy.Applied applied = prefix == null ? null : policy.byKey().get(prefix);
    Retention rule = asked.rule(applied == null ? policy.defaultRetention() : applied.retention());
    if (rule != null && !dryRun) {
      request.caller().requireAdmin(); // it may remove history that the settings retain
    }
    if (keys != null
        && applied != null
        && !(keys.isPrefix() && keys.key().equals(applied.prefix()))) {
      request.caller().requireReader(keys.range()); // the counts tell which keys exist
      keys.requireUsable(stores.transactions().limits().maxKeyBytes(), owned);
    }
    KeyRange range = keys == null ? KeyRange.ALL : keys.range();
    return JobJson.Prune.of(
        JobTotals.of(
            pools.job(() -> jobs.prune().runNow(() -> pruneJob.runOnce(rule, range, dryRun)))));
  }

  /**
   * Starts to rewrite all SST files, which may take long. The compaction runs on a daemon thread,
   * and closing the store ends it early.
   */
  @Operation(
      summary = "Compact the SST files",
      description =
          "Starts to rewrite all SST files, which frees the space of pruned versions. The job"
              + " continues after the response.")
  @ApiErrors(ErrorCode.JOB_RUNNING)
  @ApiResult("The compaction has started.")
  @ServedBy(ServedBy.Node.LOCAL)
  @PostMapping(path = "/v1/admin/compact", produces = MediaType.APPLICATION_JSON_VALUE)
  @ResponseStatus(HttpStatus.ACCEPTED)
  JobJson.Started compact() {
    jobs.compact().start(CompactJob.THREAD);
    return JobJson.Started.RUNNING;
  }

  @Schema(
      description =
          "Which versions a prune removes. The retention rule for the prefix supplies the"
              + " defaults.")
  record PruneRequest(
      @Doc("Only this key.") @Doc.Example("config/timeout") @Nullable Bytes key,
      @Doc(
              "Only keys with this prefix, except keys under a retention rule for a longer prefix."
                  + " The default is all keys that no rule matches.")
          @Doc.Example("sessions/")
          @Nullable Bytes prefix,
      @Doc("The number of newest versions of each key that are always retained.")
          @Doc.Example("3")
          @Schema(minimum = "1")
          @Nullable Integer keepVersions,
      @Doc("How long a version is retained after it was superseded, as an ISO 8601 duration.")
          @Doc.Example("PT1H")
          @Nullable String keepAge,
      @Doc("Counts the versions without removing them.") @Nullable Boolean dryRun) {
    /** The rule to prune by, or null for the retention in force. */
    @Nullable Retention rule(Retention settings) {
      if (key == null && prefix == null && keepVersions == null && keepAge == null) {
        return null;
      }
      if (keepVersions != null && keepVersions < 1) {
        throw StoreErrors.malformed("keepVersions", "This must be 1 or more.");
      }
      return new Retention(
          keepVersions == null ? settings.keepVersions() : keepVersions,
          keepAge == null
              ? settings.keepAge()
              : FieldValidation.duration("keepAge", keepAge, "PT1H"));
    }
  }
}
