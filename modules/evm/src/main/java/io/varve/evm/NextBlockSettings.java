package io.varve.evm;

import io.varve.evm.model.Rlp;
import io.varve.evm.model.Word;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The overrides that the controls of a dev chain have set for later blocks, each stored as a word.
 * Immutable.
 */
public final class NextBlockSettings {
  static final NextBlockSettings NONE = new NextBlockSettings(Map.of());

  /** The fields that can be overridden. The names of the constants are stored. */
  public enum Field {
    /** Seconds since 1970, for the next block only. */
    TIMESTAMP,
    /** For the next block only. */
    PREV_RANDAO,
    /** The seconds from each block to the next block, regardless of the clock. */
    TIMESTAMP_INTERVAL,
    /** Wei for a unit of gas. */
    BASE_FEE,
    GAS_LIMIT,
    COINBASE
  }

  private final Map<Field, Word> values;

  private NextBlockSettings(Map<Field, Word> values) {
    this.values = values;
  }

  Optional<Word> get(Field field) {
    return Optional.ofNullable(values.get(field));
  }

  /**
   * Returns a copy in which {@code field} has {@code value}, or has no override if {@code value} is
   * null.
   */
  NextBlockSettings with(Field field, @Nullable Word value) {
    Map<Field, Word> changed = new EnumMap<>(Field.class);
    changed.putAll(values);
    changed.compute(field, (_, _) -> value);
    return new NextBlockSettings(changed);
  }

  /** Whether any override applies to the next block only. */
  boolean endWithABlock() {
    return values.containsKey(Field.TIMESTAMP) || values.containsKey(Field.PREV_RANDAO);
  }

  NextBlockSettings afterBlock() {
    return with(Field.TIMESTAMP, null).with(Field.PREV_RANDAO, null);
  }

  /** Returns the row for these overrides, or null if there are no overrides. */
  byte @Nullable [] encoded() {
    return values.isEmpty()
        ? null
        : Rlp.list(
            List.copyOf(values.entrySet()),
            entry ->
                Rlp.list(
                    Rlp.bytes(entry.getKey().name().getBytes(StandardCharsets.US_ASCII)),
                    Rlp.word(entry.getValue())));
  }

  static NextBlockSettings decode(Rlp item) {
    Map<Field, Word> values = new EnumMap<>(Field.class);
    for (Rlp entry : item.items()) {
      List<Rlp> pair = entry.items(2);
      String name = new String(pair.get(0).asBytes(), StandardCharsets.US_ASCII);
      values.put(Field.valueOf(name), pair.get(1).asWord());
    }
    return new NextBlockSettings(values);
  }
}
