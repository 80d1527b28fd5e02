package io.varve.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.backpressure.WriteRules;
import io.varve.cluster.model.ClusterSettings;
import io.varve.config.settings.DerivedLimits;
import io.varve.config.settings.LimitsProperties;
import io.varve.config.settings.LogProperties;
import io.varve.config.settings.StoreProperties;
import io.varve.config.settings.TransactionProperties;
import io.varve.log.LogRetention;
import io.varve.log.file.DiskLogDirectory;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Key;
import io.varve.model.api.Durability;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.TemporaryKeys;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.cache.CacheLimits;
import io.varve.mvcc.holds.HoldLimits;
import io.varve.mvcc.idempotency.IdempotencyLimits;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.runtime.SpareMemory;
import io.varve.schedules.JobIntervals;
import io.varve.security.AccessRules;
import io.varve.security.SecurityProperties;
import io.varve.security.TokenTable;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.store.StoreManager.ReopenSettings;
import io.varve.txn.TransactionSettings;
import io.varve.txn.bulk.AdaptiveBatchSettings;
import io.varve.txn.interactive.RegistrySettings;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionLimits;
import io.varve.txn.options.TransactionOptions;
import io.varve.web.filter.AllowedHosts;
import io.varve.web.filter.AllowedHosts.BuiltIn;
import io.varve.web.filter.FilterSettings;
import io.varve.web.limits.ConcurrencySettings;
import io.varve.web.limits.PoolSettings;
import io.varve.web.limits.WebLimits;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.commons.util.ExceptionUtils;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.unit.DataSize;

/** Tests that every setting reaches its component, and has the same default as that component. */
final class PropertiesTest {
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

  private static final DerivedLimits LARGE_MACHINE = new DerivedLimits(4L << 30, 1L << 40);

  private final StoreSettingsConfiguration beans = new StoreSettingsConfiguration();
  private final WebConfiguration webBeans = new WebConfiguration();
  private final JobsConfiguration jobBeans = new JobsConfiguration();

  private static <T> T bind(Class<T> type, String prefix, String... namesAndValues) {
    Map<String, Object> values = new HashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      values.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    var source = new MapConfigurationPropertySource(values);
    return new Binder(source).bindOrCreate(prefix, Bindable.of(type));
  }

  private MvccSettings mvcc(String... set) {
    return beans.mvccSettings(
        bind(StoreProperties.class, "varve", set),
        bind(LogProperties.class, "varve.log", set),
        null,
        null,
        null);
  }

  private TransactionSettings transactions(String... set) {
    return beans.transactionSettings(
        bind(TransactionProperties.class, "varve.transaction", set),
        bind(LimitsProperties.class, "varve.limits", set),
        bind(StoreProperties.class, "varve", set),
        LARGE_MACHINE);
  }

  private WebLimits web(String... set) {
    return webBeans.webLimits(
        bind(LimitsProperties.class, "varve.limits", set),
        bind(TransactionProperties.class, "varve.transaction", set),
        bind(StoreProperties.class, "varve", set),
        LARGE_MACHINE);
  }

  private JobIntervals intervals(String... set) {
    return jobBeans.jobIntervals(bind(StoreProperties.class, "varve", set));
  }

  private WriteRules writeRules(String... set) {
    return bind(StoreProperties.class, "varve", set).toRules();
  }

  private RocksDbSettings engine(String... set) {
    return beans.rocksDbSettings(bind(StoreProperties.class, "varve", set), LARGE_MACHINE);
  }

  @Test
  void defaults_matchTheDefaultsOfEachComponent() {
    Path directory = mvcc().directory(); // absolute, if a server has run here
    assertThat(directory.toAbsolutePath()).isEqualTo(Path.of("data").toAbsolutePath());
    LogRetention onALargeDisk = new LogRetention(Duration.ofHours(1), 1L << 30);
    assertThat(
            mvcc()
                .with(onALargeDisk)
                .withCacheMaxBytes(64 << 20) // only a server knows its spare memory
                .with(bind(StoreProperties.class, "varve").idempotency().toLimits(1L << 40, 0))
                .with(new CommitLogOptions(mvcc().logs().directory(), 64 << 20)))
        .usingRecursiveComparison()
        .isEqualTo(MvccSettings.defaults(directory));
    assertThat(mvcc().limits().cache().maxBytes()).isEqualTo(1 << 30);
    assertThat(engine()).isEqualTo(RocksDbSettings.defaults(directory.resolve("db")));
    assertThat(transactions())
        .usingRecursiveComparison()
        .ignoringFields("limits.maxBytes")
        .isEqualTo(TransactionSettings.DEFAULTS);
    assertThat(transactions().limits().maxBytes()).isEqualTo(1 << 30);
    assertThat(beans.transactionOptions(bind(TransactionProperties.class, "varve.transaction")))
        .isEqualTo(TransactionOptions.DEFAULTS);
    assertThat(web())
        .isEqualTo(
            new WebLimits(
                24 << 20,
                3L << 30,
                16 << 20,
                4 << 20,
                10_000,
                1_000,
                Duration.ofMinutes(1),
                16,
                LARGE_MACHINE.heapBytes() / 6,
                Duration.ofHours(24),
                new ConcurrencySettings(256, 1024, 16, 64, 4, 1024, Duration.ofSeconds(1)),
                new PoolSettings(PROCESSORS, Math.max(2, PROCESSORS), 4, 1024)));
    assertThat(intervals())
        .isEqualTo(
            new JobIntervals(
                Duration.ofMinutes(1),
                Duration.ofMinutes(1),
                Duration.ofSeconds(1),
                Duration.ofMillis(500)));
    assertThat(writeRules()).isEqualTo(new WriteRules(1L << 30, 0, 64, 256, 16L << 30, 64L << 30));
    assertThat(beans.reopenSettings(mvcc())).isEqualTo(ReopenSettings.DEFAULTS);
    StoreProperties.Flush flush = bind(StoreProperties.class, "varve").flush();
    assertThat(flush.minBytes().toMegabytes()).isEqualTo(4);
  }

  @Test
  void storeProperties_reachTheMvccSettings() {
    assertThat(
            mvcc(
                "varve.data-dir", "/somewhere",
                "varve.wal.sync", "interval",
                "varve.flush.max-bytes", "2MB",
                "varve.flush.max-commits", "3",
                "varve.memtable.max-bytes", "4MB",
                "varve.cache.max-bytes", "5MB",
                "varve.prune.keep-versions", "6",
                "varve.prune.keep-age", "7s",
                "varve.log.keep-age", "8s",
                "varve.log.keep-bytes", "9MB",
                "varve.log.dir", "/elsewhere",
                "varve.log.segment-bytes", "15MB",
                "varve.recovery.accept-data-loss", "true",
                "varve.idempotency.max-count", "11",
                "varve.idempotency.max-bytes", "12B",
                "varve.holds.max-ttl", "14s"))
        .usingRecursiveComparison()
        .isEqualTo(
            new MvccSettings(
                Path.of("/somewhere"),
                Durability.SYNC_ON_INTERVAL,
                new MvccSettings.Limits(
                    new MemTableLimits(2 << 20, 3, 4 << 20),
                    new CacheLimits(
                        5 << 20, SpareMemory.isMeasurable() ? SpareMemory.ofThisProcess() : null),
                    new IdempotencyLimits(11, 12),
                    new HoldLimits(100, Duration.ofSeconds(14))),
                new MvccSettings.History(
                    RetentionPolicy.of(new Retention(6, Duration.ofSeconds(7))),
                    new LogRetention(Duration.ofSeconds(8), 9 << 20),
                    TemporaryKeys.NONE),
                true,
                1 << 20,
                new CommitLogOptions(new DiskLogDirectory(Path.of("/elsewhere")), 15 << 20)));
  }

  /** The log must not be what fills a small disk, or a small quota. */
  @ParameterizedTest
  @CsvSource({
    "1000GB,  0B, 1024MB",
    "  10GB,  0B, 1024MB",
    "   5GB,  0B,  512MB",
    "1000GB, 4GB, 1024MB",
    "1000GB, 2GB,  512MB",
    "   1GB, 2GB,  102MB"
  })
  void log_followsDiskAndQuota(String disk, String quota, String expected) {
    long diskBytes = DataSize.parse(disk).toBytes();
    long quotaBytes = DataSize.parse(quota).toBytes();
    assertThat(
            bind(LogProperties.class, "varve.log").toSettings(diskBytes, quotaBytes).keepBytes()
                >> 20)
        .isEqualTo(DataSize.parse(expected).toMegabytes());
    assertThat(
            bind(LogProperties.class, "varve.log", "varve.log.keep-bytes", "3GB")
                .toSettings(diskBytes, quotaBytes)
                .keepBytes())
        .as("what is set stays")
        .isEqualTo(3L << 30);
  }

  /** Its files are not much of a small disk or quota either, and never tiny. */
  @ParameterizedTest
  @CsvSource({
    "1000GB,    0B, 64MB",
    "   4GB,    0B, 64MB",
    "   2GB,    0B, 32MB",
    "  40MB,    0B,  1MB",
    "1000GB,   2GB, 64MB",
    "1000GB, 512MB, 32MB",
    "1000GB,   8MB,  1MB",
    "   1GB, 512MB, 16MB"
  })
  void segments_followDiskAndQuota(String disk, String quota, String expected) {
    long diskBytes = DataSize.parse(disk).toBytes();
    long quotaBytes = DataSize.parse(quota).toBytes();
    Path data = Path.of("data");
    assertThat(
            bind(LogProperties.class, "varve.log")
                .toLogs(data, diskBytes, quotaBytes)
                .segmentBytes())
        .isEqualTo(DataSize.parse(expected).toBytes());
    assertThat(
            bind(LogProperties.class, "varve.log", "varve.log.segment-bytes", "128MB")
                .toLogs(data, diskBytes, quotaBytes)
                .segmentBytes())
        .as("what is set stays")
        .isEqualTo(128 << 20);
  }

  @Test
  void segments_thatAreTooLarge_areRefused() {
    assertThatThrownBy(() -> mvcc("varve.log.segment-bytes", "2GB"))
        .hasMessageContaining("varve.log.segment-bytes");
    assertThat(mvcc("varve.log.segment-bytes", "2047MB").logs().segmentBytes())
        .isEqualTo(2047L << 20);
  }

  @Test
  void log_isInTheDataDirectoryUnlessItIsElsewhere() {
    Path data = Path.of("data");
    assertThat(bind(LogProperties.class, "varve.log").directory(data))
        .isEqualTo(Path.of("data/log"));
    assertThat(
            bind(LogProperties.class, "varve.log", "varve.log.dir", "/elsewhere").directory(data))
        .isEqualTo(Path.of("/elsewhere"));
  }

  @ParameterizedTest
  @CsvSource({
    "true, commit, SYNC_ON_COMMIT",
    "true, interval, SYNC_ON_INTERVAL",
    "false, commit, FLUSH_ONLY",
    "false, interval, FLUSH_ONLY"
  })
  void wal_decidesDurability(String enabled, String sync, Durability expected) {
    assertThat(mvcc("varve.wal.enabled", enabled, "varve.wal.sync", sync).durability())
        .isEqualTo(expected);
  }

  @Test
  void rocksdb_reachesTheEngine() {
    assertThat(
            engine(
                "varve.data-dir", "/somewhere",
                "varve.rocksdb.block-cache", "1MB",
                "varve.rocksdb.meta-write-buffer", "3MB",
                "varve.rocksdb.max-background-jobs", "4"))
        .isEqualTo(
            RocksDbSettings.defaults(Path.of("/somewhere/db"))
                .withBlockCacheBytes(1 << 20)
                .withMetaWriteBufferBytes(3 << 20)
                .withMaxBackgroundJobs(4));
  }

  @Test
  void transaction_reachesTheManager() {
    String[] set = {
      "varve.limits.key-bytes", "1B",
      "varve.limits.value-bytes", "2B",
      "varve.transaction.max-operations", "3",
      "varve.transaction.max-bytes", "4B",
      "varve.wal.sync-interval", "7ms",
      "varve.transaction.timeout", "10ms"
    };
    assertThat(transactions(set))
        .isEqualTo(
            new TransactionSettings(
                new TransactionLimits(1, 2, 3, 4, 10_000),
                16,
                Duration.ofMillis(7),
                Duration.ofSeconds(5),
                Duration.ofSeconds(30),
                AdaptiveBatchSettings.DEFAULTS));
    assertThat(
            beans.transactionOptions(bind(TransactionProperties.class, "varve.transaction", set)))
        .isEqualTo(
            new TransactionOptions(
                Isolation.SERIALIZABLE, Duration.ofMillis(10), null, null, null));
    assertThat(
            bind(TransactionProperties.class, "varve.transaction", set)
                .toRegistrySettings(
                    Duration.ofMinutes(14), transactions(set).limits(), LARGE_MACHINE))
        .isEqualTo(
            new RegistrySettings(
                Duration.ofMinutes(5),
                128 << 20,
                Duration.ofMinutes(14),
                100_000,
                Duration.ofSeconds(30)));
  }

  @Test
  void longTimeout_mayBeRequestedByClients() {
    var transactions =
        bind(TransactionProperties.class, "varve.transaction", "varve.transaction.timeout", "1h");
    assertThat(
            transactions
                .toRegistrySettings(Duration.ZERO, transactions().limits(), LARGE_MACHINE)
                .maxTimeout())
        .hasHours(1);
  }

  @Test
  void idempotencyRetention_reachesTheWebSettings() {
    assertThat(web("varve.idempotency.keep-requests", "9s").idempotencyTtl()).hasSeconds(9);
  }

  @ParameterizedTest
  @ValueSource(strings = {"varve.limits.value-bytes", "varve.transaction.max-bytes"})
  void largerValuesOrTransactions_fitIntoRequestsAndResults(String setting) {
    assertThat(web(setting, "64MB").requestBytes()).isEqualTo(96 << 20);
    assertThat(web(setting, "64MB").resultBytes()).isEqualTo(64 << 20);
  }

  @Test
  void securityAndLimits_reachTheFilters() {
    assertThat(filters())
        .isEqualTo(
            new FilterSettings(
                new AllowedHosts(BuiltIn.LOOPBACK, List.of()), List.of(), Duration.ofSeconds(30)));
    assertThat(filters("varve.security.allow-anonymous", "true"))
        .isEqualTo(
            new FilterSettings(
                new AllowedHosts(BuiltIn.PRIVATE, List.of()), List.of(), Duration.ofSeconds(30)));
    assertThat(filters("varve.security.mode", "token").hosts().builtIn()).isEqualTo(BuiltIn.ALL);
  }

  private FilterSettings filters(String... set) {
    return webBeans.filterSettings(
        new AccessRules(
            bind(SecurityProperties.class, "varve.security", set),
            TokenTable.of(Map.of(), 1),
            false,
            List.of(),
            InstantSource.system()),
        new StaticListableBeanFactory().getBeanProvider(ClusterSettings.class));
  }

  @Test
  void intervals_reachTheJobs() {
    assertThat(
            intervals(
                "varve.flush.interval", "1s",
                "varve.prune.interval", "2s"))
        .isEqualTo(
            new JobIntervals(
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                Duration.ofSeconds(1),
                Duration.ofMillis(500)));
  }

  @Test
  void thresholds_reachTheWriteMonitor() {
    assertThat(
            writeRules(
                "varve.disk.reserve", "1MB",
                "varve.disk.max-store-bytes", "2MB"))
        .isEqualTo(new WriteRules(1 << 20, 2 << 20, 64, 256, 16L << 30, 64L << 30));
  }

  private RetentionPolicy retentionOf(Map<String, Object> variables) {
    MutablePropertySources sources = new MutablePropertySources();
    sources.addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));
    var store =
        new Binder(ConfigurationPropertySources.from(sources))
            .bindOrCreate("varve", Bindable.of(StoreProperties.class));
    return beans
        .mvccSettings(store, bind(LogProperties.class, "varve.log"), null, null, null)
        .history()
        .retention();
  }

  @Test
  void retention_comesFromVariables() {
    Map<String, Object> variables =
        Map.of(
            "VARVE_PRUNE_MAX_HISTORY_BYTES", "2KB",
            "VARVE_PRUNE_RULES_0_PREFIX", "config/",
            "VARVE_PRUNE_RULES_0_KEEP_AGE", "365d",
            "VARVE_PRUNE_RULES_1_PREFIX", "b64:_w",
            "VARVE_PRUNE_RULES_1_KEEPVERSIONS", "1");
    var config = new RetentionPolicy.Rule(Key.of("config/"), null, Duration.ofDays(365));
    var binary = new RetentionPolicy.Rule(Key.wrap(new byte[] {-1}), 1, null);

    assertThat(retentionOf(variables))
        .isEqualTo(new RetentionPolicy(null, null, 2048L, List.of(config, binary)));
  }

  @Test
  void retention_thatIsEmptyIsNotSet_exceptForRules() {
    assertThat(
            retentionOf(
                Map.of(
                    "VARVE_PRUNE_KEEP_AGE",
                    "",
                    "VARVE_PRUNE_KEEP_VERSIONS",
                    "",
                    "VARVE_PRUNE_MAX_HISTORY_BYTES",
                    "")))
        .isEqualTo(RetentionPolicy.DEFAULTS);
    assertThat(retentionOf(Map.of("VARVE_PRUNE_RULES", "")).rules()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "keep-age, 1d, varve.prune.rules[1].prefix is blank",
    "prefix, '', varve.prune.rules[1].prefix is blank",
    "prefix, b64:!, varve.prune.rules[1].prefix is not base64url",
    "prefix, a/, Two retention rules have the prefix"
  })
  void retentionRule_thatIsWrong_isRefused(String field, String value, String message) {
    assertThatThrownBy(
            () -> mvcc("varve.prune.rules[0].prefix", "a/", "varve.prune.rules[1]." + field, value))
        .isInstanceOf(FailureAnalyzedException.class)
        .hasStackTraceContaining(message);
  }

  @Test
  void walProfiles_setTheirLogAndFlushSettings() {
    new ApplicationContextRunner()
        .withInitializer(new ConfigDataApplicationContextInitializer())
        .run(
            context -> {
              assertThat(context.getEnvironment().getDefaultProfiles()).containsExactly("wal-on");
              assertThat(context.getEnvironment().getProperty("varve.wal.enabled"))
                  .isEqualTo("true");
              assertThat(context.getEnvironment().getProperty("varve.wal.sync"))
                  .isEqualTo("commit");
            });
    new ApplicationContextRunner()
        .withPropertyValues("spring.profiles.active=wal-off")
        .withInitializer(new ConfigDataApplicationContextInitializer())
        .run(
            context -> {
              assertThat(context.getEnvironment().getProperty("varve.wal.enabled"))
                  .isEqualTo("false");
              assertThat(context.getEnvironment().getProperty("varve.flush.interval"))
                  .isEqualTo("10s");
              assertThat(context.getEnvironment().getProperty("varve.flush.min-bytes"))
                  .isEqualTo("0B");
            });
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "varve.flush.interval=0s",
        "varve.flush.max-commits=0",
        "varve.prune.keep-versions=0",
        "varve.prune.keep-age=-1s",
        "varve.log.keep-age=-1s",
        "varve.transaction.timeout=0s",
        "varve.holds.max-ttl=0s",
        "varve.holds.max-ttl=3651d",
        "varve.wal.sync=sometimes",
        "varve.wal.sync-interval=0s",
        "varve.rocksdb.max-background-jobs=0",
        "varve.prune.max-history-bytes=0B",
        "varve.prune.rules[0].keep-versions=0",
        "varve.prune.rules[0].keep-age=-1s",
        "varve.prune.rules[first].prefix=a",
        "varve.prune.rules[1].prefix=a",
        "varve.prune.rules=config/",
        "varve.flush.max-bytes=much",
        "varve.flush.max-bytes=0B",
        "varve.flush.min-bytes=-1B",
        "varve.rocksdb.meta-write-buffer=1KB",
        "varve.log.segment-bytes=63KB"
      })
  void badValue_isRefused(String property) {
    new ApplicationContextRunner()
        .withUserConfiguration(PropertiesOnly.class)
        .withPropertyValues(property)
        .run(
            context -> {
              assertThat(context).hasFailed();
              Throwable failure = Objects.requireNonNull(context.getStartupFailure());
              String name =
                  property.substring(property.lastIndexOf('.') + 1, property.indexOf('='));
              assertThat(plain(ExceptionUtils.readStackTrace(failure))).contains(plain(name));
            });
  }

  /** Without what differs between the name of a setting and that of its field. */
  private static String plain(String name) {
    return name.replace("-", "").toLowerCase(Locale.ROOT);
  }

  @Test
  void goodValues_areAccepted() {
    new ApplicationContextRunner()
        .withUserConfiguration(PropertiesOnly.class)
        .run(context -> assertThat(context).hasNotFailed());
  }

  @EnableConfigurationProperties({
    StoreProperties.class,
    LogProperties.class,
    TransactionProperties.class,
    LimitsProperties.class
  })
  private static final class PropertiesOnly {}
}
