package io.varve.txn;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads and writes a value as a decimal integer, for additions and comparisons. */
public final class DecimalValue {
  private static final Pattern DECIMAL = Pattern.compile("-?[0-9]{1,19}");

  private DecimalValue() {}

  /** Returns the integer in {@code entry}, or 0 if there is no entry. Throws NOT_A_NUMBER. */
  public static long of(@Nullable Entry entry) {
    if (entry == null) {
      return 0;
    }
    String text = entry.value().utf8();
    if (text == null || !DECIMAL.matcher(text).matches()) {
      throw StoreErrors.notANumber(entry.key(), "does not hold a decimal integer.");
    }
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException _) {
      throw StoreErrors.notANumber(entry.key(), "holds an integer that does not fit 64 bits.");
    }
  }

  /** Adds two integers of {@code key}. Throws NOT_A_NUMBER if the sum overflows. */
  public static long sum(Key key, long number, long delta) {
    try {
      return Math.addExact(number, delta);
    } catch (ArithmeticException _) {
      throw StoreErrors.notANumber(key, "plus this delta does not fit 64 bits.");
    }
  }

  /** Returns {@code number} with the content type and the expiry of the entry that it replaces. */
  public static Value replacing(@Nullable Entry entry, long number) {
    byte[] text = Long.toString(number).getBytes(StandardCharsets.US_ASCII);
    return entry == null
        ? Value.wrap(text, null)
        : Value.wrap(text, entry.value().contentType()).expiringAt(entry.value().expiresAtMs());
  }

  /** Returns the value of {@code key} after an increment. Throws NOT_A_NUMBER. */
  static Value plus(Key key, @Nullable Entry entry, long delta) {
    return replacing(entry, sum(key, of(entry), delta));
  }
}
