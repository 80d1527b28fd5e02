package io.varve.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.bench.measure.CallLoop;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the operations of the YCSB workloads, and the latencies at a fixed rate. */
final class YcsbTest {
  private static final int RECORDS = 300;
  private static final int CALLS = 10_000;

  private final MapClient store = new MapClient();
  private final YcsbDriver driver = new YcsbDriver(store, RECORDS, 1000, /* isUniform= */ false);

  @ParameterizedTest
  @CsvSource({
    "A, 5000, 5000, 0",
    "B, 9500, 500, 0",
    "C, 10000, 0, 0",
    "E, 0, 500, 9500",
    "F, 10000, 5000, 0"
  })
  void workload_hasItsMix(YcsbWorkload workload, int gets, int puts, int scans) throws Exception {
    driver.load();

    for (int i = 0; i < CALLS; i++) {
      driver.callOf(workload).make(0);
    }

    Offset<Integer> chance = Offset.offset(400); // at least eight standard deviations
    assertThat(store.gets).isCloseTo(gets, chance);
    assertThat(store.puts).isCloseTo(puts, chance);
    assertThat(store.scans).isCloseTo(scans, chance);
    assertThat(store.rows).hasSize(RECORDS + (workload == YcsbWorkload.E ? store.puts : 0));
  }

  @Test
  void cutValue_isAnError() throws SQLException {
    driver.load();
    store.rows.replaceAll((_, value) -> value.substring(1));

    CallLoop.Result result = CallLoop.run(1, 0, driver.callOf(YcsbWorkload.C));

    assertThat(result.calls()).isZero();
    assertThat(result.firstError()).hasMessageContaining("wrong result");
  }

  @Test
  void fixedRate_countsAStallInEveryCallThatWasDue() {
    AtomicLong nanos = new AtomicLong();

    // The first call takes the whole second, and the other calls take no time.
    CallLoop.Result result =
        CallLoop.runAtRate(1, 1, 100, nanos::get, _ -> nanos.set(1_000_000_000));

    assertThat(result.calls()).isEqualTo(100);
    assertThat(result.latencies().getValueAtPercentile(50) / 1e6).isBetween(495.0, 505.0);
  }

  private static final class MapClient implements OrderedStoreClient {
    private final NavigableMap<String, String> rows = new TreeMap<>();
    private int gets;
    private int puts;
    private int scans;

    @Override
    public void preload(Map<String, String> entries) {
      rows.putAll(entries);
    }

    @Override
    public void load(Stream<Map.Entry<String, String>> entries) {
      entries.forEach(entry -> rows.put(entry.getKey(), entry.getValue()));
    }

    @Override
    public List<Map.Entry<String, String>> scan(int thread, String from, int limit) {
      scans++;
      return rows.tailMap(from).entrySet().stream().limit(limit).toList();
    }

    @Override
    public String get(int thread, String key) {
      gets++;
      return Objects.requireNonNull(rows.get(key));
    }

    @Override
    public void put(int thread, String key, String value) {
      puts++;
      rows.put(key, value);
    }

    @Override
    public void transfer(int thread, String from, String to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
