package io.varve.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.cluster.raft.RaftOptions;
import io.varve.evm.ChainSettings;
import io.varve.evm.EvmMemoryBudget;
import io.varve.runtime.MemoryBudget;
import io.varve.runtime.MemoryLimit;
import io.varve.runtime.SpareMemory;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.txn.bulk.AdaptiveBatchSettings;
import io.varve.txn.options.TransactionLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.tomcat.autoconfigure.TomcatServerProperties;
import org.springframework.core.env.StandardEnvironment;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Tests for {@link SmallMemoryDefaults} and {@link DerivedLimits}. */
final class SmallMemoryDefaultsTest {
  private static final long MIB = 1 << 20;

  @ParameterizedTest
  @CsvSource({"1750, 4096", "2048, 4096", "16384, 65536"})
  void muchMemory_leavesEveryDefault(long heapMib, long limitMib) {
    assertThat(fitting(heapMib * MIB, limitMib * MIB, 16_384 * MIB)).isEmpty();
    var chain = bind(EvmProperties.class, "varve.evm", Map.of()).toSettings(derived(heapMib), 1);
    assertThat(chain.mempool()).isEqualTo(ChainSettings.Pool.DEFAULTS);
    assertThat(chain.calls()).isEqualTo(ChainSettings.Calls.DEFAULTS);
    assertThat(derived(heapMib).rpcResponseBytes()).isEqualTo(32 * MIB);
    assertThat(derived(heapMib).batch()).isEqualTo(AdaptiveBatchSettings.DEFAULTS);
  }

  /** The service itself takes half of this heap, so a quarter or a third of all would not fit. */
  @Test
  void smallestHeap_leavesRoomForTheServiceBesideStalledClients() {
    assertThat(fitting(85 * MIB, 256 * MIB, 16_384 * MIB))
        .containsEntry("varve.watch.max-watchers", 102L)
        .containsEntry("server.tomcat.processor-cache", 19L);
    assertThat(derived(85).bytesInFlight()).isEqualTo(8 * MIB);
  }

  /** A watcher costs as much as any request in progress, and there may be thousands. */
  @Test
  void heapOfAGibibyte_hasFewerWatchers() {
    Map<String, Object> values = fitting(1024 * MIB, 4096 * MIB, 16_384 * MIB);
    assertThat(values).containsOnlyKeys("varve.watch.max-watchers");
    assertThat(bind(WatchProperties.class, "varve.watch", values).maxWatchers()).isEqualTo(2496);
  }

  @ParameterizedTest
  @CsvSource({"128, 384", "149, 448", "180, 448", "205, 512", "307, 768", "410, 1024", "614, 1536"})
  void budgetOfAClusterNode_fitsTheContainerLimit(long heapMib, long limitMib) {
    Map<String, Object> values = fitting(heapMib * MIB, limitMib * MIB, 16_384 * MIB);
    RocksDbSettings engine =
        bind(StoreProperties.class, "varve", values).toEngineSettings(derived(heapMib));
    var memory = new MemoryLimit(limitMib * MIB, heapMib * MIB);
    MemoryBudget budget = MemoryBudget.of(engine, memory, RaftOptions.BUFFER_BYTES);
    assertThat(budget.check().sum()).isLessThanOrEqualTo(limitMib * MIB);
    assertThat(engine.blockCacheBytes()).isBetween(8 * MIB, 128 * MIB);
    assertThat(engine.metaWriteBufferBytes()).isBetween(MIB, 4 * MIB);
    assertThat(engine.blockCacheBytes())
        .as("pages of the log have space beside the cache")
        .isLessThanOrEqualTo(MemoryBudget.engineBytes(memory) * 3 / 4);
  }

  @ParameterizedTest
  @CsvSource({
    "205, 17913173, 1, 1",
    "410, 35826346, 1, 3",
    "1024, 50000000, 2, 8",
    "16384, 50000000, 16, 16"
  })
  void contracts_getGasAndThreadsByTheHeap(long heapMib, long gas, int calls, int ofBlock) {
    Map<String, Object> values = fitting(heapMib * MIB, 65_536 * MIB, 16_384 * MIB);
    EvmProperties evm = bind(EvmProperties.class, "varve.evm", values);
    EvmMemoryBudget memory = evm.toMemoryBudget(derived(heapMib));

    assertThat(derived(heapMib).callGas()).isEqualTo(gas);
    assertThat(memory.callThreads(16)).isEqualTo(calls);
    assertThat(memory.blockThreads(16)).isEqualTo(ofBlock);
  }

  @Test
  void smallestServer_fitsAndHasSmallerLimits() {
    var memory = new MemoryLimit(256 * MIB, 85 * MIB);
    Map<String, Object> values = SmallMemoryDefaults.fitting(memory, 16_384 * MIB);
    RocksDbSettings engine =
        bind(StoreProperties.class, "varve", values).toEngineSettings(derived(85));
    LimitsProperties limits = bind(LimitsProperties.class, "varve.limits", values);

    assertThat(MemoryBudget.of(engine, memory, 0).check().sum()).isEqualTo(255 * MIB);
    assertThat(limits.valueBytes().toBytes()).isEqualTo(MIB);
    assertThat(derived(85).concurrency().writes()).isEqualTo(155);
    assertThat(derived(85).resultBytes()).isEqualTo(4 * MIB);
    assertThat(derived(85).pageBytes()).isEqualTo(MIB);
    assertThatThrownBy(MemoryBudget.of(engine, memory, RaftOptions.BUFFER_BYTES)::check)
        .hasMessageContaining("a node of a cluster 384M");
  }

  /** The heap is that of 512 MiB, in which 0.3.0 accepted values of 8 MB. */
  @Test
  void heapOf192Megabytes_keepsTheLimitsOfClients() {
    assertThat(fitting(192 * MIB, 512 * MIB, 16_384 * MIB))
        .doesNotContainKeys("varve.limits.value-bytes");
  }

  /** The heap of 1 GiB takes a million writes of 116 bytes. */
  @ParameterizedTest
  @CsvSource({
    "64, 16384, 4",
    "85, 16384, 4",
    "192, 16384, 26",
    "409, 16384, 117",
    "409, 1024, 32",
    "409, 400, 16",
    "1024, 16384, 272",
    "16384, 1048576, 1024"
  })
  void largestTransaction_followsFromHeapAndDisk(long heapMib, long diskMib, long expectedMib) {
    assertThat(new DerivedLimits(heapMib * MIB, diskMib * MIB).transactionBytes())
        .isEqualTo(expectedMib * MIB);
  }

  @Test
  void heapOf205Megabytes_isDividedAmongBuffersAndCaches() {
    Map<String, Object> values = fitting(205 * MIB, 512 * MIB, 16_384 * MIB);
    StoreProperties store = bind(StoreProperties.class, "varve", values);
    StoreProperties.Flush flush = store.flush();
    assertThat(store.memtable().maxBytes().toBytes()).isEqualTo(205 * MIB / 10);
    assertThat(flush.maxBytes().toBytes()).isEqualTo(205 * MIB / 16);
    assertThat(flush.maxBytes()).isGreaterThan(flush.minBytes());
    assertThat(store.cache().maxBytes().toBytes())
        .isEqualTo((SpareMemory.isMeasurable() ? 512 : 107) * MIB * 2 / 3);

    assertThat(derived(205).openTransactionBytes(new TransactionLimits(1, 1, 1, 8 * MIB, 1)))
        .isEqualTo(205 * MIB / 8);
    assertThat(derived(205).openTransactionBytes(new TransactionLimits(1, 1, 1, 28 * MIB, 1)))
        .isEqualTo(45 * MIB);
    assertThat(derived(205).batch().maxBytes()).isEqualTo(205 * MIB / 64);
  }

  /**
   * Half the reserve, which begins where the alarm does, must hold two flushes and a compaction.
   */
  @ParameterizedTest
  @CsvSource({"700", "1024", "4096", "8191", "16384"})
  void smallDisk_hasSpaceForMaintenanceInItsReserve(long diskMib) {
    Map<String, Object> values = fitting(16_384 * MIB, 65_536 * MIB, diskMib * MIB);
    long flush = bind(StoreProperties.class, "varve", values).flush().maxBytes().toBytes();
    RocksDbSettings engine =
        bind(StoreProperties.class, "varve", values)
            .toEngineSettings(new DerivedLimits(16_384 * MIB, diskMib * MIB));
    assertThat(2 * flush + 8 * engine.sstTargetBytes()).isLessThanOrEqualTo(diskMib * MIB / 16);
    assertThat(bind(StoreProperties.class, "varve", values).memtable().maxBytes().toBytes())
        .isLessThanOrEqualTo(diskMib * MIB / 16)
        .isGreaterThan(flush);
  }

  /** A default that is changed in its record must be changed here too. */
  @Test
  void upperBounds_matchTheDefaultsOfTheSettings() throws IOException {
    Map<String, String> defaults = new HashMap<>();
    Path described = Path.of("target", "classes", "META-INF", "spring-configuration-metadata.json");
    try (InputStream metadata = Files.newInputStream(described)) {
      for (JsonNode property : new ObjectMapper().readTree(metadata).get("properties")) {
        defaults.put(property.get("name").asString(), property.path("defaultValue").asString());
      }
    }
    int connections = new TomcatServerProperties().getMaxConnections();
    defaults.put("server.tomcat.max-connections", Integer.toString(connections));
    int processors = new TomcatServerProperties().getProcessorCache();
    defaults.put("server.tomcat.processor-cache", Integer.toString(processors));
    assertThat(SmallMemoryDefaults.COUNTS)
        .allSatisfy(
            count ->
                assertThat(defaults)
                    .containsEntry(count.name(), Long.toString(count.defaultCount())));
    assertThat(SmallMemoryDefaults.SETTINGS)
        .allSatisfy(
            setting ->
                assertThat(defaults.get(setting.name()))
                    .as(setting.name())
                    .isEqualTo(setting.defaultBytes() / MIB + "MB"));
  }

  @Test
  void explicitSetting_takesPrecedence() {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getSystemProperties().put("varve.memtable.max-bytes", "7MB");
    try {
      new SmallMemoryDefaults().postProcessEnvironment(environment, new SpringApplication());
      assertThat(environment.getProperty("varve.memtable.max-bytes")).isEqualTo("7MB");
    } finally {
      environment.getSystemProperties().remove("varve.memtable.max-bytes");
    }
  }

  private static Map<String, Object> fitting(long heapBytes, long limitBytes, long diskBytes) {
    return SmallMemoryDefaults.fitting(new MemoryLimit(limitBytes, heapBytes), diskBytes);
  }

  private static DerivedLimits derived(long heapMib) {
    return new DerivedLimits(heapMib * MIB, 16_384 * MIB);
  }

  private static <T> T bind(Class<T> type, String prefix, Map<String, Object> values) {
    var source = new MapConfigurationPropertySource(new HashMap<>(values));
    return new Binder(source).bindOrCreate(prefix, Bindable.of(type));
  }
}
