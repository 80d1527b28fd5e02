package io.varve.txn.ops;

import io.varve.model.Entry;
import io.varve.model.StoreErrors;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a value as a decimal integer, in the same way for an addition and a comparison. */
final class DecimalValue {
  private static final Pattern DECIMAL = Pattern.compile("-?[0-9]{1,19}");

  private DecimalValue() {}

  /** Returns the integer in {@code entry}, or 0 if there is no entry. Throws NOT_A_NUMBER. */
  static long of(@Nullable Entry entry) {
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
}
