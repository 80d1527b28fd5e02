package io.varve.web.admin;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.model.history.HoldLimits;
import io.varve.model.ownership.OwnedRange;
import io.varve.txn.interactive.RegistrySettings;
import io.varve.txn.options.TransactionLimits;
import io.varve.web.data.write.StoredResponse;
import io.varve.web.http.FieldValidation;
import io.varve.web.idempotency.IdempotencyKey;
import io.varve.web.limits.CallerRateLimits;
import io.varve.web.limits.ConcurrencySettings;
import io.varve.web.limits.PoolSettings;
import io.varve.web.limits.WebLimits;
import io.varve.web.watch.WatchSettings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

@Schema(name = "Limits", description = "All limits that apply to requests.")
record LimitsJson(
    @Schema(description = "The maximum size of a key, in bytes.", example = "4096") int keyBytes,
    @Schema(description = "The maximum size of a value, in bytes.", example = "8388608")
        int valueBytes,
    @Schema(
            description =
                "The maximum size of a JSON body, and of a line of a bulk load, in bytes.",
            example = "25165824")
        long requestBytes,
    @Schema(
            description =
                "The maximum size of the keys and values in the response to one"
                    + " transaction or one history request, in bytes.",
            example = "16777216")
        long resultBytes,
    @Schema(description = "The maximum number of entries on a page.", example = "10000")
        int pageEntries,
    @Schema(description = "The default number of entries on a page.", example = "1000")
        int pageEntriesDefault,
    @Schema(
            description = "The size of keys and values at which a page ends, in bytes.",
            example = "4194304")
        long pageBytes,
    @Schema(
            description = "How long the revision of a page stays readable for the next page.",
            example = "PT1M")
        Duration pageLease,
    @Schema(
            description = "The maximum number of reads and writes in a transaction.",
            example = "10000")
        int transactionOperations,
    @Schema(
            description =
                "The maximum size of the keys and values that a transaction writes, in bytes.",
            example = "16777216")
        long transactionBytes,
    @Schema(description = "How long a transaction may stay open by default.", example = "PT10S")
        Duration transactionTimeout,
    @Schema(
            description = "How many times the server tries a request that conflicts.",
            example = "16")
        int transactionAttempts,
    @Schema(description = "The maximum number of open transactions.", example = "10000")
        int activeTransactions,
    @Schema(description = "The longest timeout that a transaction may request.", example = "PT5M")
        Duration transactionMaxTimeout,
    @Schema(
            description = "The maximum heap usage of all open transactions together, in bytes.",
            example = "134217728")
        long openTransactionBytes,
    @Schema(
            description = "The maximum length of an idempotency key, in characters.",
            example = "128")
        int idempotencyKeyLength,
    @Schema(
            description = "How long the response to a request with an idempotency key is stored.",
            example = "PT24H")
        Duration idempotencyKeep,
    @Schema(
            description =
                "The size in bytes above which the response to a request with an"
                    + " idempotency key is stored for only ten minutes.",
            example = "65536")
        int idempotencyResponseBytes,
    @Schema(description = "The maximum length of a label, in characters.", example = "128")
        int labelLength,
    @Schema(
            description =
                "The maximum size of the bodies and responses of all running requests together, in"
                    + " bytes.",
            example = "268435456")
        long bytesInFlight,
    @Schema(description = "The maximum number of holds.", example = "100") int holds,
    @Schema(description = "The longest duration of a hold between renewals.", example = "PT168H")
        Duration holdMaxTtl,
    @Schema(description = "The maximum number of open watches.", example = "4096") int watchers,
    @Schema(description = "The maximum number of open watches per caller.", example = "4096")
        int watchersPerCaller,
    @Schema(
            description =
                "The maximum number of open transactions per caller; omitted if there is none.",
            example = "100")
        @Nullable Integer transactionsPerCaller,
    @Schema(
            description =
                "The maximum number of requests per second for each caller; omitted if"
                    + " there is no limit.",
            example = "1000")
        @Nullable Long requestRatePerCaller,
    @Schema(
            description =
                "The maximum number of bytes per second for each caller; omitted if there"
                    + " is no limit.",
            example = "10485760")
        @Nullable Long byteRatePerCaller,
    @Schema(
            description =
                "The prefix of the keys that only the etcd API and reverts may write;"
                    + " omitted if the etcd API is off.",
            example = "etcd/")
        @Nullable String etcdPrefix,
    @Schema(description = "The limits on concurrent calls.") ConcurrencyJson concurrency,
    @Schema(description = "The sizes of the thread pools for long-running work.")
        PoolSettings threads) {
  /** A copy of the settings, so that their validation does not appear in the OpenAPI document. */
  @Schema(
      name = "Concurrency",
      description = "The maximum number of concurrent calls of each kind.")
  record ConcurrencyJson(
      @Schema(description = "Reads of a few keys.", example = "256") int reads,
      @Schema(description = "Writes that commit.", example = "1024") int writes,
      @Schema(description = "Scans that return a page.", example = "16") int scans,
      @Schema(description = "Scans that return a stream.", example = "64") int streams,
      @Schema(description = "Bulk loads.", example = "4") int bulkLoads,
      @Schema(description = "The number of calls of each kind that may wait.", example = "1024")
          int waiting,
      @Schema(description = "How long a call may wait.", example = "PT1S") Duration maxWait) {
    static ConcurrencyJson of(ConcurrencySettings settings) {
      return new ConcurrencyJson(
          settings.reads(),
          settings.writes(),
          settings.scans(),
          settings.streams(),
          settings.bulkLoads(),
          settings.waiting(),
          settings.maxWait());
    }
  }

  static LimitsJson of(
      TransactionLimits transactions,
      Duration timeout,
      RegistrySettings registry,
      HoldLimits holds,
      WatchSettings watch,
      WebLimits web,
      CallerRateLimits callers,
      Stream<OwnedRange> owned) {
    return new LimitsJson(
        transactions.maxKeyBytes(),
        transactions.maxValueBytes(),
        web.requestBytes(),
        web.resultBytes(),
        web.pageEntries(),
        web.pageEntriesDefault(),
        web.pageBytes(),
        web.pageLease(),
        transactions.maxOperations(),
        transactions.maxBytes(),
        timeout,
        web.attempts(),
        transactions.maxActive(),
        registry.maxTimeout(),
        registry.maxOpenBytes(),
        IdempotencyKey.MAX_LENGTH,
        web.idempotencyTtl(),
        StoredResponse.MAX_BODY_BYTES,
        FieldValidation.MAX_LABEL_LENGTH,
        web.bytesInFlight(),
        holds.maxCount(),
        holds.maxTtl(),
        watch.maxWatchers(),
        watch.maxWatchersPerCaller(),
        registry.maxPerOwner(),
        callers.requestsPerSecond(),
        callers.bytesPerSecond(),
        owned
            .filter(range -> range.owner().equals(OwnedRange.ETCD))
            .map(range -> new String(range.prefix().array(), StandardCharsets.UTF_8))
            .findAny()
            .orElse(null),
        ConcurrencyJson.of(web.concurrency()),
        web.pools());
  }
}
