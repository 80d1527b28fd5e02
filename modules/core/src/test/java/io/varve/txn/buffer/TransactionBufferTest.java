package io.varve.txn.buffer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.txn.options.TransactionLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link TransactionBuffer}. */
final class TransactionBufferTest {
  private static final TransactionLimits LIMITS =
      new TransactionLimits(64, 64, 1_000_000, 1L << 20, 1);

  private final TransactionBuffer buffer = new TransactionBuffer(LIMITS, true, _ -> {});

  /** Against a model that copies everything before each step. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void undo_restoresTheStateBeforeTheStep(long seed) {
    Random random = new Random(seed);
    TreeMap<Key, Optional<Value>> model = new TreeMap<>();
    for (int step = 0; step < 300; step++) {
      TreeMap<Key, Optional<Value>> before = new TreeMap<>(model);
      buffer.begin();
      for (int i = random.nextInt(6); i > 0; i--) {
        Key key = Key.of("k" + random.nextInt(12));
        Optional<Value> value =
            random.nextInt(3) == 0
                ? Optional.empty()
                : Optional.of(Value.of("v".repeat(random.nextInt(9))));
        buffer.write(key, value.orElse(null));
        model.put(key, value);
      }
      if (random.nextInt(3) == 0) {
        buffer.undo();
        model = before;
      }
      buffer.end();
      boolean scans = random.nextInt(4) == 0; // keeps the order of the keys from then on
      assertHolds(model, scans);
    }
    assertHolds(model, true);
  }

  private void assertHolds(Map<Key, Optional<Value>> model, boolean scans) {
    long bytes = 0;
    for (var entry : model.entrySet()) {
      Write write = buffer.written(entry.getKey());
      assertThat(write).isNotNull();
      assertThat(Optional.ofNullable(write.value())).isEqualTo(entry.getValue());
      bytes += write.bytes();
    }
    assertThat(buffer.keysWritten()).containsExactlyInAnyOrderElementsOf(model.keySet());
    assertThat(buffer.heapBytes() - 150L * model.size()).isEqualTo(bytes);
    if (scans) {
      assertThat(buffer.writtenIn(KeyRange.ALL, false))
          .toIterable()
          .map(Write::key)
          .containsExactlyElementsOf(new TreeSet<>(model.keySet()));
    }
  }

  /**
   * The steps and savepoints have enough keys to be packed, and overwrite enough to be repacked.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void undoAndRollback_ofPackedWrites_restoreTheEarlierState(long seed) {
    var large = new TransactionBuffer(TransactionLimits.DEFAULTS, true, _ -> {});
    Random random = new Random(seed);
    var model = new TreeMap<Key, Write>();
    List<TreeMap<Key, Write>> saved = new ArrayList<>();
    for (int step = 0; step < 40; step++) {
      var before = new TreeMap<>(model);
      large.begin();
      for (int i = random.nextInt(3_000); i > 0; i--) {
        Key key = Key.of("k" + random.nextInt(2_000 + 200 * step));
        Value value = Value.of("v".repeat(random.nextInt(90)));
        model.put(key, new Write(key, value));
        large.write(key, value);
        if (random.nextInt(2_000) == 0) {
          KeyRange range = KeyRange.prefix(Key.of("k" + random.nextInt(10)));
          large.deleteRange(range);
          model.keySet().removeIf(range::contains);
        }
      }
      if (random.nextInt(3) == 0) {
        large.undo();
        model = before;
      }
      large.end();
      if (step > 15 && random.nextInt(4) == 0) {
        saved.add(new TreeMap<>(model));
        assertThat(large.savepoint()).isEqualTo(saved.size());
      } else if (!saved.isEmpty() && random.nextInt(4) == 0) {
        int savepoint = 1 + random.nextInt(saved.size());
        large.rollbackTo(savepoint);
        saved.subList(savepoint, saved.size()).clear();
        model = new TreeMap<>(saved.getLast());
      }
      List<Write> written = new ArrayList<>();
      large.writtenIn(KeyRange.ALL, false).forEachRemaining(written::add);
      assertThat(written).isEqualTo(List.copyOf(model.values()));
    }
  }

  @Test
  void stepOfManyNewKeys_takesAlmostNoHeapForItsUndo() {
    var large = new TransactionBuffer(TransactionLimits.DEFAULTS, true, _ -> {});
    large.begin();
    for (int i = 0; i < 50_000; i++) {
      large.write(Key.of("k" + i), Value.EMPTY);
    }
    long inStep = large.heapBytes();
    large.end();
    assertThat(inStep - large.heapBytes()).isLessThan(500_000);
  }

  @Test
  void begin_inAStep_isABug() {
    buffer.begin();
    assertThatIllegalStateException().isThrownBy(buffer::begin);
    buffer.end();
    assertThatIllegalStateException().isThrownBy(buffer::undo);
  }

  /** Open transactions are bounded in heap, and a range may have bounds of some thousand bytes. */
  @Test
  void heapBytes_countBoundsOfRanges() {
    TransactionBuffer buffer = new TransactionBuffer(TransactionLimits.DEFAULTS, true, _ -> {});
    KeyRange range = KeyRange.single(Key.copyOf(new byte[4_000]));
    buffer.read(range);
    assertThat(buffer.heapBytes()).isGreaterThan(8_000);
    buffer.deleteRange(range);
    assertThat(buffer.heapBytes()).isGreaterThan(16_000);
  }
}
