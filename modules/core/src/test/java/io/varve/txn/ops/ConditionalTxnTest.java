package io.varve.txn.ops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.RevisionKey;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.RevertSummary;
import io.varve.mvcc.coordination.JobId;
import io.varve.storage.InMemoryStorageService;
import io.varve.txn.RevertRequest;
import io.varve.txn.TransactionFixture;
import io.varve.txn.TransactionSettings;
import io.varve.txn.WriteView;
import io.varve.txn.coordination.CoordinationStep;
import io.varve.txn.coordination.NewJob;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link ConditionalTxn}, {@link Condition} and {@link Comparison}. */
final class ConditionalTxnTest {
  private static final Key A = Key.of("a");
  private static final ConditionalTxn.Limits LIMITS = new ConditionalTxn.Limits(1000, 1000);

  private final MapView view = new MapView();

  /** A map as a transaction. */
  private static final class MapView implements WriteView {
    @Override
    public <T> T dryRun(Supplier<T> work) {
      throw new AssertionError("These tests make no dry run.");
    }

    private final TreeMap<Key, Entry> entries = new TreeMap<>();
    private final List<Key> read = new ArrayList<>();
    private final List<Key> deleted = new ArrayList<>();
    private final List<KeyRange> counted = new ArrayList<>();

    @Override
    public StoreException forbidWrites(StoreException reason) {
      return reason;
    }

    @Override
    public RevertSummary revert(RevertRequest request, LongConsumer meter) {
      throw new UnsupportedOperationException("A map has no past.");
    }

    @Override
    public Revision readRevision() {
      return new Revision(7);
    }

    @Override
    public @Nullable Entry get(Key key) {
      read.add(key);
      return entries.get(key);
    }

    @Override
    public ScanPage scan(KeyRange range, ScanOptions options) {
      List<Entry> found = entries.values().stream().filter(e -> range.contains(e.key())).toList();
      boolean cut = found.size() > options.limit();
      return new ScanPage(cut ? found.subList(0, options.limit()) : found, cut ? range : null);
    }

    @Override
    public KeyCount count(KeyRange range, long limit) {
      counted.add(range);
      return new KeyCount(scan(range, ScanOptions.first(1000)).entries().size(), null);
    }

    @Override
    public boolean hasChanged(KeyRange range, Revision since) {
      return entries.values().stream()
          .anyMatch(e -> range.contains(e.key()) && e.revision().compareTo(since) > 0);
    }

    @Override
    public boolean touch(Key key, long expiresAtMs) {
      Entry entry = get(key);
      if (entry != null) {
        put(key, entry.value().expiringAt(expiresAtMs));
      }
      return entry != null;
    }

    @Override
    public void put(Key key, Value value) {
      entries.put(key, new Entry(key, value, Revision.ZERO));
    }

    @Override
    public void increment(Key key, long delta) {
      throw new UnsupportedOperationException("A map has no commit.");
    }

    @Override
    public Key append(Key prefix, Value value) {
      Key key = RevisionKey.pending(prefix, entries.size());
      put(key, value);
      return key;
    }

    @Override
    public void delete(Key key) {
      deleted.add(key);
      entries.remove(key);
    }

    @Override
    public ScanPage pop(KeyRange range, ScanOptions page) {
      ScanPage found = scan(range, page);
      found.entries().forEach(entry -> delete(entry.key()));
      return found;
    }

    @Override
    public void deleteRange(KeyRange range) {
      entries.keySet().removeIf(range::contains);
    }

    @Override
    public JobId enqueue(NewJob job) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean tryStep(CoordinationStep step) {
      throw new UnsupportedOperationException();
    }
  }

  /** The count stops at a thousand; the next key is one that the transaction itself has deleted. */
  @Test
  void deleteRange_aboveTheCountLimit_reportsMoreKeys(@TempDir Path directory) {
    TransactionFixture fixture =
        new TransactionFixture(
            InMemoryStorageService.create(),
            TransactionFixture.settings(directory, Durability.SYNC_ON_COMMIT),
            TransactionSettings.DEFAULTS);
    KeyRange range = KeyRange.prefix(Key.of("k"));
    ConditionalTxn deleting =
        new ConditionalTxn(
            List.of(),
            List.of(new Operation.Delete(Key.of("k2000")), new Operation.DeleteRange(range, false)),
            List.of(),
            LIMITS);
    try {
      var _ =
          fixture.manager.execute(
              TransactionOptions.DEFAULTS,
              stored -> {
                for (int i = 1_000; i < 3_000; i++) {
                  stored.put(Key.of("k" + i), Value.EMPTY);
                }
                return true;
              });
      ConditionalTxn.Result result =
          fixture.manager.execute(TransactionOptions.DEFAULTS, deleting::run).result();
      assertThat(result.results().getLast())
          .isEqualTo(new OperationResult.RangeDeleted(1_000, true));
    } finally {
      fixture.close();
    }
  }

  @Test
  void writeAll_readsNothing_andReturnsTheAppendsThatAreLeft() {
    store("b", "old");
    List<Operation> writes =
        List.of(
            new Operation.Put(A, Value.EMPTY),
            new Operation.Append(Key.of("gone/"), Value.EMPTY),
            new Operation.Append(Key.of("kept/"), Value.EMPTY),
            new Operation.Delete(Key.of("b")),
            new Operation.DeleteRange(KeyRange.prefix(Key.of("gone/")), false));

    List<Key> pending = ConditionalTxn.writeAll(writes, view);

    assertThat(writes).allMatch(Operation::isBlindWrite);
    assertThat(pending).singleElement().matches(KeyRange.prefix(Key.of("kept/"))::contains);
    assertThat(view.entries).containsOnlyKeys(A, pending.getFirst());
    assertThat(view.read).isEmpty();
    assertThat(view.counted).isEmpty();
  }

  @Test
  void writeAlone_returnsWhetherTheKeyExisted_andDeletesNoMissingKey() {
    var delete = new Operation.Delete(A);
    var put = new Operation.Put(A, Value.EMPTY);

    assertThat(ConditionalTxn.writeAlone(delete, _ -> {}, view)).isFalse();
    assertThat(view.deleted).isEmpty();
    assertThat(ConditionalTxn.writeAlone(put, _ -> {}, view)).isFalse();
    assertThat(ConditionalTxn.writeAlone(put, _ -> {}, view)).isTrue();
    assertThat(ConditionalTxn.writeAlone(delete, _ -> {}, view)).isTrue();
    assertThat(view.entries).isEmpty();
  }

  @Test
  void writeAlone_passesTheOldRevisionButNoValueToThePrecondition() {
    store("a", "old");
    List<@Nullable Entry> heads = new ArrayList<>();

    var _ = ConditionalTxn.writeAlone(new Operation.Put(A, Value.of("new")), heads::add, view);

    assertThat(heads).containsExactly(new Entry(A, Value.EMPTY, new Revision(5)));
  }

  private ConditionalTxn.Result run(Operation... operations) {
    return new ConditionalTxn(List.of(), List.of(operations), List.of(), LIMITS).run(view);
  }

  private void store(String key, String value) {
    view.entries.put(Key.of(key), new Entry(Key.of(key), Value.of(value), new Revision(5)));
  }

  @ParameterizedTest
  @CsvSource({
    "EQ, 4, false", "EQ, 5, true", "NE, 4, true", "NE, 5, false", "LT, 5, false", "LT, 6, true",
    "LE, 4, false", "LE, 5, true", "GT, 4, true", "GT, 5, false", "GE, 5, true", "GE, 6, false"
  })
  void ofRevision_compares(Comparison comparison, long asked, boolean expected) {
    Entry entry = new Entry(A, Value.of("x"), new Revision(5));
    assertThat(new Condition.OfRevision(A, comparison, asked).holds(entry)).isEqualTo(expected);
  }

  @Test
  void ofRevision_absent_isZero() {
    assertThat(new Condition.OfRevision(A, Comparison.EQ, 0).holds((Entry) null)).isTrue();
    assertThat(new Condition.OfRevision(A, Comparison.LT, 1).holds((Entry) null)).isTrue();
  }

  @Test
  void ofValue_comparesUnsignedBytes() {
    Entry entry = new Entry(A, Value.wrap(new byte[] {(byte) 0x80}, null), new Revision(5));
    Value lower = Value.wrap(new byte[] {0x7F}, null);
    assertThat(new Condition.OfValue(A, Comparison.GT, lower).holds(entry)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"EQ, false", "NE, true", "LT, false", "LE, false", "GT, false", "GE, false"})
  void ofValue_absentKey_satisfiesOnlyNotEqual(Comparison comparison, boolean expected) {
    assertThat(new Condition.OfValue(A, comparison, Value.of("")).holds((Entry) null))
        .isEqualTo(expected);
  }

  @Test
  void conditions_allMustHold() {
    store("a", "1");
    Condition there = new Condition.Exists(A, true);
    Condition notThere = new Condition.Exists(Key.of("b"), true);
    List<Operation> success = List.of(new Operation.Put(Key.of("s"), Value.of("1")));
    List<Operation> failure = List.of(new Operation.Put(Key.of("f"), Value.of("1")));
    assertThat(new ConditionalTxn(List.of(there), success, failure, LIMITS).run(view).succeeded())
        .isTrue();
    assertThat(
            new ConditionalTxn(List.of(there, notThere), success, failure, LIMITS)
                .run(view)
                .succeeded())
        .isFalse();
    assertThat(view.entries).containsOnlyKeys(A, Key.of("s"), Key.of("f"));
  }

  @Test
  void conditions_afterTheFirstThatFails_areNotRead() {
    new ConditionalTxn(
            List.of(new Condition.Exists(A, true), new Condition.Exists(Key.of("b"), true)),
            List.of(),
            List.of(),
            LIMITS)
        .run(view);
    assertThat(view.read).containsExactly(A);
  }

  @Test
  void delete_absent_writesNothing() {
    assertThat(run(new Operation.Delete(A)).results())
        .containsExactly(new OperationResult.Deleted(false));
  }

  @Test
  void add_absent_countsFromZero() {
    assertThat(run(new Operation.Add(A, -3, Long.MIN_VALUE, Long.MAX_VALUE)).results())
        .containsExactly(new OperationResult.Added(-3));
    assertThat(view.entries.get(A)).isNotNull();
    assertThat(view.entries.get(A).value()).isEqualTo(Value.of("-3"));
  }

  @Test
  void add_keepsTheContentType() {
    Value typed = Value.wrap(new byte[] {'4', '0'}, "text/plain");
    view.entries.put(A, new Entry(A, typed, new Revision(5)));
    run(new Operation.Add(A, 2, Long.MIN_VALUE, Long.MAX_VALUE));
    assertThat(view.entries.get(A).value())
        .isEqualTo(Value.wrap(new byte[] {'4', '2'}, "text/plain"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "+1", " 1", "1.0", "--1", "٣", "9223372036854775808", "1e3"})
  void add_otherText_isNotANumber(String text) {
    store("a", text);
    assertThatThrownBy(() -> run(new Operation.Add(A, 1, Long.MIN_VALUE, Long.MAX_VALUE)))
        .isInstanceOfSatisfying(
            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_A_NUMBER));
  }

  @ParameterizedTest
  @CsvSource({"9223372036854775807, 1", "-9223372036854775808, -1"})
  void add_overflow_isNotANumber(String text, long delta) {
    store("a", text);
    assertThatThrownBy(() -> run(new Operation.Add(A, delta, Long.MIN_VALUE, Long.MAX_VALUE)))
        .hasMessage("Key a plus this delta does not fit 64 bits.");
  }

  @Test
  void scan_reportsWhetherMoreEntriesFollow() {
    store("a", "1");
    store("b", "2");
    List<OperationResult> outcomes =
        run(
                new Operation.Scan(KeyRange.ALL, 1, false, false),
                new Operation.Scan(KeyRange.ALL, 2, false, false))
            .results();
    assertThat(((OperationResult.Scanned) outcomes.get(0)).more()).isTrue();
    assertThat(((OperationResult.Scanned) outcomes.get(1)).more()).isFalse();
  }

  @Test
  void results_haveABound() {
    store("a", "x".repeat(600));
    assertThatThrownBy(() -> run(new Operation.Get(A), new Operation.Get(A)))
        .isInstanceOfSatisfying(
            StoreException.class,
            e -> {
              assertThat(e.code()).isEqualTo(ErrorCode.TRANSACTION_TOO_LARGE);
              assertThat(e.context()).containsEntry("actual", 1202L);
            });
  }
}
