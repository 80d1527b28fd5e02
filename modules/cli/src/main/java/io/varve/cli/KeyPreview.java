package io.varve.cli;

import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveKey;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/** The first few of the {@code total} keys that a command will change. */
record KeyPreview(List<VarveKey> first, long total) {
  /** The maximum number of keys that a confirmation prompt shows. */
  static final int SHOWN_KEYS = 20;

  /** Reads all items, and keeps the keys of the first few. */
  static <T> KeyPreview of(Iterator<T> items, Function<T, VarveKey> key) {
    List<VarveKey> first = new ArrayList<>();
    long total = 0;
    for (; items.hasNext(); total++) {
      T item = items.next();
      if (total < SHOWN_KEYS) {
        first.add(key.apply(item));
      }
    }
    return new KeyPreview(first, total);
  }

  /**
   * Shows the keys, and ends the command unless the user confirms. Does nothing if there is only
   * one key.
   *
   * @param effect a sentence that describes the effect, with {@code %s} for the number of keys
   */
  void confirm(CommandContext context, String effect) {
    if (total > 1) {
      show(context);
      context.confirm(effect.formatted(total));
    }
  }

  /** Prints the first keys, and how many more keys there are. */
  void show(CommandContext context) {
    first.forEach(key -> context.tell("  " + KeyEscaping.writeLine(key)));
    if (total > first.size()) {
      context.tell("  and " + (total - first.size()) + " more");
    }
  }
}
