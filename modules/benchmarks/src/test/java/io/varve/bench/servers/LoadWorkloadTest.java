package io.varve.bench.servers;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.bench.measure.CallLoop;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** Tests that only correct responses count as calls. */
final class LoadWorkloadTest {
  private static final int THREADS = 3;

  private final Entries entries = new Entries(1, 100);
  private final String key = entries.randomKey();
  private final Map<String, String> store = new ConcurrentHashMap<>();

  @Test
  void get_afterPut_countsTheCallsOfAllThreads() {
    assertThat(callOnce(LoadWorkload.PUT).calls()).isEqualTo(THREADS);
    assertThat(store.get(key)).hasSize(100);
    assertThat(callOnce(LoadWorkload.GET).calls()).isEqualTo(THREADS);
  }

  @Test
  void get_valueOfAnotherKey_isAnError() {
    assertThatGetRefuses(entries.randomValue("key999999999"));
  }

  @Test
  void get_cutValue_isAnError() {
    assertThatGetRefuses(entries.randomValue(key).substring(0, 99));
  }

  private void assertThatGetRefuses(String value) {
    store.put(key, value);
    CallLoop.Result result = callOnce(LoadWorkload.GET);
    assertThat(result.calls()).isZero();
    assertThat(result.errors()).isEqualTo(THREADS);
    assertThat(result.firstError()).hasMessageContaining("wrong value for " + key);
  }

  private CallLoop.Result callOnce(LoadWorkload workload) {
    return CallLoop.run(THREADS, 0, workload.callOf(new MapClient(store), entries));
  }

  private record MapClient(Map<String, String> store) implements StoreClient {
    @Override
    public void preload(Map<String, String> entries) {
      store.putAll(entries);
    }

    @Override
    public String get(int thread, String key) {
      return Objects.requireNonNull(store.get(key));
    }

    @Override
    public void put(int thread, String key, String value) {
      store.put(key, value);
    }

    @Override
    public void transfer(int thread, String from, String to) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void close() {}
  }
}
