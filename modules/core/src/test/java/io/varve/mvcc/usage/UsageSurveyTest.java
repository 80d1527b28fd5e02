package io.varve.mvcc.usage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.data.Percentage.withPercentage;

import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.StoreManager;
import io.varve.store.TestSessions;
import io.varve.txn.coordination.NewJob;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A version counts with its key, its value, and one byte of flags. */
final class UsageSurveyTest {
  private final Random random = new Random(1);
  private StoreManager stores;
  private MvccStore store;
  private int steps;

  @BeforeEach
  void open(@TempDir Path directory) {
    stores =
        TestSessions.open(
            () -> RocksDbStorageService.open(RocksDbSettings.defaults(directory.resolve("db"))),
            MvccSettings.defaults(directory).with(Durability.FLUSH_ONLY));
    store = stores.store();
  }

  @AfterEach
  void close() {
    stores.close();
  }

  private Value value(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Value.wrap(bytes, null);
  }

  private void put(String key, int valueBytes) {
    var _ = StoreCommits.commit(store, new Write(Key.of(key), value(valueBytes)));
  }

  private void load(int count, IntFunction<String> key, int valueBytes) {
    var _ =
        StoreCommits.commit(
            store,
            IntStream.range(0, count)
                .mapToObj(i -> new Write(Key.of(key.apply(i)), value(valueBytes)))
                .toArray(Write[]::new));
    var _ = store.flush();
  }

  private void enqueue(String queue, int valueBytes) {
    var job = new NewJob(new ResourceName(queue), value(valueBytes), Duration.ZERO, null);
    var _ =
        stores
            .current()
            .transactions()
            .execute(TransactionOptions.DEFAULTS, view -> view.enqueue(job), _ -> List.of());
  }

  private UsageSurvey survey(@Nullable String prefix, KeyRanges readable) {
    var survey = new UsageSurvey(store, prefix == null ? null : Key.of(prefix), readable);
    for (steps = 1; survey.step(); ) {
      steps++;
    }
    return survey;
  }

  private static Map<String, Usage> items(UsageSurvey survey) {
    Map<String, Usage> items = new LinkedHashMap<>();
    survey.largest(10).forEach(item -> items.put(item.range().first().utf8(), item.usage()));
    return items;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void smallStore_isExact_whicheverCommitsAreFlushed(int flushes) {
    put("a/large", 5_000);
    put("a/small", 10);
    put("a/x/deleted", 20);
    enqueue("q/done", 70);
    if ((flushes & 1) != 0) {
      var _ = store.flush();
    }
    put("a/large", 3_000);
    put("a/small", 30);
    var _ = StoreCommits.commit(store, new Write(Key.of("a/x/deleted"), null));
    put("flat", 1);
    enqueue("q/mail", 100);
    enqueue("q/mail", 200);
    var _ =
        stores
            .current()
            .transactions()
            .coordinator()
            .queues()
            .purge(KeyRange.single(Key.of("q/done")));
    if ((flushes & 2) != 0) {
      var _ = store.flush();
    }

    UsageSurvey top = survey(null, KeyRanges.ALL);
    assertThat(items(top))
        .containsExactly(
            entry("a/", new Usage(2, 3_008 + 38, 5_008 + 18 + 32 + 12, 0, 0)),
            entry("q/", new Usage(0, 0, 0, 2, 107 + 207)),
            entry("flat", new Usage(1, 6, 0, 0, 0)));
    assertThat(top.total()).isEqualTo(new Usage(3, 3_052, 5_070, 2, 314));
    assertThat(top.hasMoreThan(3)).isFalse();
    assertThat(top.hasMoreThan(2)).isTrue();
    assertThat(items(survey("a/", KeyRanges.ALL)).keySet())
        .containsExactly("a/large", "a/small", "a/x/");
    assertThat(items(survey("q/", KeyRanges.ALL)).keySet()).containsExactly("q/mail");
  }

  @Test
  void rangeDelete_turnsLiveKeysIntoHistory_beforeItsFlush() {
    load(3, i -> "a/" + i, 6);
    var _ = StoreCommits.deleteRange(store, KeyRange.prefix(Key.of("a/")));
    put("a/1", 16);

    assertThat(survey(null, KeyRanges.ALL).total()).isEqualTo(new Usage(1, 20, 30, 0, 0));
  }

  @Test
  void unreadableKeysAndQueues_areNeitherNamedNorCounted() {
    for (String name : List.of("pay/a", "shared/pay/a", "shared/web/a", "web/a")) {
      load(1, _ -> name, 100);
      put(name + "2", 100);
      enqueue(name, 100);
    }

    UsageSurvey survey = survey(null, KeyRanges.of(KeyRange.prefix(Key.of("shared/web/"))));

    assertThat(items(survey)).containsExactly(entry("shared/", new Usage(2, 227, 0, 1, 113)));
    assertThat(survey.total()).isEqualTo(items(survey).get("shared/"));
  }

  @Test
  void largeFolders_areEstimatedFromSamples_andASmallFolderBetweenThemIsExact() {
    for (int round = 0; round < 3; round++) {
      int first = round * 60_000;
      load(60_000, i -> "a/" + (1_000_000 + first + i), 590);
    }
    load(5, i -> "b/" + i, 6);
    for (int round = 0; round < 2; round++) {
      load(600, i -> "c/" + (1_000 + i), 100_000);
    }

    Map<String, Usage> items = items(survey(null, KeyRanges.ALL));

    assertThat(items.keySet()).containsExactly("c/", "a/", "b/");
    assertThat(items.get("b/")).isEqualTo(new Usage(5, 50, 0, 0, 0));
    Usage small = requireNonNull(items.get("a/"));
    Usage large = requireNonNull(items.get("c/"));
    assertThat(small.keys()).isCloseTo(180_000, withPercentage(10));
    assertThat(small.liveBytes()).isCloseTo(108_000_000, withPercentage(10));
    assertThat(large.liveBytes()).isEqualTo(600 * 100_007);
    assertThat(large.historyBytes()).isCloseTo(60_000_000, withPercentage(10));
    assertThat(steps).as("reading all 228 MB would take a step for each MB").isLessThan(100);
  }

  @Test
  void fewLargeValues_afterManySmallKeysOfTheSameItem_areCounted() {
    load(140_000, i -> "pay/accounts/" + (1_000_000 + i), 600);
    load(40, i -> "pay/uploads:" + i, 1_000_000);

    assertThat(survey(null, KeyRanges.ALL).total().liveBytes())
        .isCloseTo(140_000 * 621 + 40_000_000, withPercentage(10));
    assertThat(items(survey("pay/", KeyRanges.ALL)).keySet())
        .containsExactly("pay/accounts/", "pay/uploads:");
  }

  @Test
  void largestOfVeryManyFolders_isFound() {
    load(10_000, i -> "users/" + i + "/name", 10);
    load(1, _ -> "users/5000/photo", 50_000);

    UsageSurvey survey = survey("users/", KeyRanges.ALL);

    assertThat(items(survey).keySet()).first().isEqualTo("users/5000/");
    assertThat(survey.total().keys()).isEqualTo(10_001);
    assertThat(survey.hasMoreThan(UsageSurvey.MAX_ITEMS)).isTrue();
  }
}
