package io.varve.web.admin;

import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.varve.health.NodeHealth;
import io.varve.jobs.CheckpointJob;
import io.varve.jobs.FlushJob;
import io.varve.jobs.PruneJob;
import io.varve.model.Revision;
import io.varve.model.capacity.TableUsage;
import io.varve.model.history.HoldLimits;
import io.varve.model.ownership.OwnedRange;
import io.varve.model.status.LostRevisions;
import io.varve.model.status.StoreState;
import io.varve.model.status.StoreStatus;
import io.varve.mvcc.read.KeyCounter;
import io.varve.storage.StorageService;
import io.varve.store.MvccTransactionManager;
import io.varve.store.StoreManager;
import io.varve.store.StoreSession;
import io.varve.txn.event.TransactionRates;
import io.varve.txn.interactive.RegistrySettings;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.auth.Requires;
import io.varve.web.limits.CallerRateLimits;
import io.varve.web.limits.WebLimits;
import io.varve.web.request.ApiRequest;
import io.varve.web.request.ServedBy;
import io.varve.web.watch.WatchSettings;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.info.BuildProperties;
import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Reports the status of the service and its limits. */
@RestController
@ServedBy(ServedBy.Node.LOCAL)
@Requires(Requires.Permission.OBSERVE)
@Tag(name = "Admin")
final class StatusController {
  private final StoreManager stores;
  private final StorageService storage;
  private final NodeHealth health;
  private final FlushJob flush;
  private final PruneJob prune;
  private final CheckpointJob checkpoint;
  private final Supplier<TransactionRates> rates;
  private final List<TableUsage.Source> tables;
  private final InstantSource clock;
  private final Instant startedAt;
  private final String version;
  private final LimitsJson limits;

  StatusController(
      StoreManager stores,
      StorageService storage,
      MvccTransactionManager transactions,
      RegistrySettings interactive,
      NodeHealth health,
      TransactionOptions options,
      FlushJob flush,
      PruneJob prune,
      CheckpointJob checkpoint,
      Supplier<TransactionRates> rates,
      List<TableUsage.Source> tables,
      HoldLimits holds,
      WatchSettings watch,
      WebLimits limits,
      CallerRateLimits callers,
      ObjectProvider<OwnedRange> owned,
      InstantSource clock,
      ObjectProvider<BuildProperties> build) {
    this.stores = stores;
    this.storage = storage;
    this.health = health;
    this.flush = flush;
    this.prune = prune;
    this.checkpoint = checkpoint;
    this.rates = rates;
    this.tables = tables;
    this.clock = clock;
    this.startedAt = clock.instant();
    BuildProperties properties = build.getIfAvailable();
    String found = properties == null ? null : properties.getVersion();
    this.version = found == null ? "unknown" : found;
    this.limits =
        LimitsJson.of(
            transactions.limits(),
            options.timeout(),
            interactive,
            holds,
            watch,
            limits,
            callers,
            owned.stream());
  }

  @Operation(summary = "Read the limits in force")
  @ApiResponse(responseCode = "200", description = "The limits.")
  @Requires(Requires.Permission.AUTHENTICATED)
  @GetMapping(path = "/v1/limits", produces = MediaType.APPLICATION_JSON_VALUE)
  LimitsJson getLimits() {
    return limits;
  }

  @Operation(summary = "Read the statistics of the service")
  @ApiResponse(responseCode = "200", description = "The current statistics.")
  @GetMapping(path = "/v1/status", produces = MediaType.APPLICATION_JSON_VALUE)
  StatusResponse getStatus(ApiRequest request) {
    StoreSession session = stores.current();
    StoreStatus store = session.store().status(storage.stats());
    Instant now = clock.instant();
    KeyCounter.Result keys = session.store().keyCounter().newest(store.unflushed().versions());
    Revision counted = keys.revision();
    long oldestMs = store.unflushed().oldestMs();
    RetentionJson retention =
        RetentionJson.of(session.store().retention().status(), request.caller());
    return new StatusResponse(
        HealthJson.of(health.judge()),
        version,
        store.storeId().text(),
        store.state(),
        store.stateReason().isEmpty() ? null : store.stateReason(),
        store.durability().name(),
        Duration.between(startedAt, now).toSeconds(),
        store.revisions().visible().value(),
        store.revisions().durable().value(),
        store.revisions().flushed().value(),
        store.revisions().prunedTo().value(),
        retention,
        store.revisions().lost().stream().map(LostRangeJson::of).toList(),
        keys.keys(),
        counted == null ? null : counted.value(),
        store.engine().estimatedVersions() + store.unflushed().versions(),
        new Lag(
            session.store().countUnflushedAbove(store.revisions().flushed()),
            store.unflushed().bytes(),
            oldestMs == 0 ? 0 : Math.max(0, (now.toEpochMilli() - oldestMs) / 1000)),
        store.unflushed().bytes(),
        store.unflushed().versions(),
        store.engine().totalSstBytes(),
        store.logBytes(),
        store.engine().diskFreeBytes(),
        TransactionRatesJson.of(rates.get()),
        session.transactions().activeTransactions(),
        store.snapshots().open(),
        store.snapshots().oldest().value(),
        store.snapshots().holds(),
        store.clockStepsBack(),
        JobJson.Flush.of(flush.stats()),
        JobJson.Prune.of(prune.stats()),
        JobJson.Checkpoints.of(checkpoint.stats()),
        tables.stream().flatMap(source -> source.tables().stream()).map(TableJson::of).toList(),
        limits);
  }

  @Schema(name = "NodeHealth", description = "The health of a node.")
  record HealthJson(
      @Schema(
              description = "`DEGRADED` if the node serves reads, but something needs attention.",
              example = "DEGRADED")
          NodeHealth.State state,
      @Schema(
              description = "A sentence for each problem, the worst first.",
              example = "[\"The backup fails. Run varve backup list to see why.\"]")
          List<String> problems) {
    static HealthJson of(NodeHealth.Verdict verdict) {
      return new HealthJson(verdict.state(), verdict.problems());
    }
  }

  @Schema(
      description =
          "The data that has not been flushed to SST files. If the commit log is"
              + " off, a crash loses this data.")
  record Lag(
      @Schema(description = "The number of revisions that are not flushed.", example = "13")
          long revisions,
      @Schema(
              description = "The estimated heap usage of these revisions, in bytes.",
              example = "52000")
          long bytes,
      @Schema(description = "The age of the oldest of these revisions, in seconds.", example = "4")
          long seconds) {}

  @Schema(
      name = "LostRange",
      description = "A range of revisions that were lost in a crash or undone by a restore.")
  record LostRangeJson(
      @Schema(description = "The last revision before the range.", example = "700") long above,
      @Schema(description = "The last revision of the range.", example = "710") long upTo) {
    static LostRangeJson of(LostRevisions range) {
      return new LostRangeJson(range.above().value(), range.upTo().value());
    }
  }

  @Schema(
      name = "Table",
      description =
          "The usage of a table in which the server keeps state for its callers,"
              + " such as open transactions.")
  record TableJson(
      @Schema(description = "The name of the table.", example = "idempotency_records") String name,
      @Schema(
              description =
                  "The number of entries in the table, or the number of bytes if the name"
                      + " ends with `_bytes`.",
              example = "1200")
          long used,
      @Schema(description = "The value of `used` at which the table is full.", example = "5000000")
          long limit) {
    static TableJson of(TableUsage usage) {
      return new TableJson(usage.table(), usage.used(), usage.limit());
    }
  }

  @Schema(description = "The current statistics of the service.")
  record StatusResponse(
      @Schema(description = "The health of this node.") HealthJson health,
      @Schema(description = "The version of Varve.", example = "0.1.0") String version,
      @Schema(description = "The id of the store.", example = "3f2a9c01d4e5b678") String storeId,
      @Schema(description = "The state of the store.", example = "OPEN") StoreState state,
      @Schema(
              description = "The reason why the store is not open; omitted if the store is open.",
              example = "A sync failed.")
          @Nullable String stateReason,
      @Schema(
              description =
                  "When a commit survives a power failure: before it is acknowledged"
                      + " (`SYNC_ON_COMMIT`), after the next sync (`SYNC_ON_INTERVAL`), or after"
                      + " the next flush (`FLUSH_ONLY`).",
              example = "SYNC_ON_COMMIT",
              allowableValues = {"SYNC_ON_COMMIT", "SYNC_ON_INTERVAL", "FLUSH_ONLY"})
          String durability,
      @Schema(description = "The time since the start, in seconds.", example = "86400")
          long uptimeSeconds,
      @Schema(description = "The newest revision that can be read.", example = "913") long revision,
      @Schema(description = "The newest revision that survives a power failure.", example = "913")
          long durableRevision,
      @Schema(description = "The newest revision in the SST files.", example = "900")
          long flushedRevision,
      @Schema(
              description =
                  "The oldest revision at which every key can be read. Some keys may be"
                      + " readable at older revisions: see `retention`.",
              example = "400")
          long prunedToRevision,
      @Schema(description = "The retention in force, and how far history reaches.")
          RetentionJson retention,
      @Schema(
              description =
                  "The ranges of revisions that were lost in crashes or undone by restores.")
          List<LostRangeJson> lostRanges,
      @Schema(
              description =
                  "The number of keys at `keysRevision`. An expired key counts until it is"
                      + " deleted.",
              example = "4200")
          long keys,
      @Schema(
              description =
                  "The revision at which `keys` was counted. It is omitted while an older store is"
                      + " converted; `keys` is then the number converted so far.",
              example = "913")
          @Nullable Long keysRevision,
      @Schema(
              description = "The estimated number of stored versions of all keys.",
              example = "5100")
          long versions,
      @Schema(description = "The data that has not been flushed to SST files.") Lag lag,
      @Schema(
              description =
                  "The estimated heap usage of the memtables, which hold the unflushed data, in"
                      + " bytes.",
              example = "52000")
          long memtableBytes,
      @Schema(description = "The number of versions in the memtables.", example = "40")
          long memtableVersions,
      @Schema(description = "The size of the SST files, in bytes.", example = "1048576")
          long sstBytes,
      @Schema(description = "The size of the commit log on disk, in bytes.", example = "1310720")
          long logBytes,
      @Schema(
              description = "The free space on the file system of the store, in bytes.",
              example = "50000000000")
          long diskFreeBytes,
      @Schema(description = "The rates of transactions in the last minute.")
          TransactionRatesJson transactions,
      @Schema(description = "The number of open transactions.", example = "2")
          int activeTransactions,
      @Schema(description = "The number of revisions that readers are using.", example = "1")
          int openSnapshots,
      @Schema(
              description =
                  "The oldest revision that a reader is using, or the newest revision if"
                      + " there is no reader.",
              example = "905")
          long oldestSnapshotRevision,
      @Schema(
              description = "The number of held revisions, which also count as in use.",
              example = "1")
          int holds,
      @Schema(
              description = "How many times the clock was set back by more than a second.",
              example = "0")
          long clockStepsBack,
      @Schema(description = "The totals of all flushes.") JobJson.Flush flush,
      @Schema(description = "The totals of all prunes.") JobJson.Prune prune,
      @Schema(description = "The totals of all checkpoints.") JobJson.Checkpoints checkpoints,
      @Schema(
              description =
                  "The usage of the tables in which the server keeps state for its callers.")
          List<TableJson> tables,
      @Schema(description = "The limits in force.") LimitsJson limits) {}
}
