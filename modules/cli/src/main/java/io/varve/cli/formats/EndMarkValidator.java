package io.varve.cli.formats;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.Plurals;

/**
 * Checks the end mark of an export while the export is read. The mark must be present, must come
 * last, and must state the number of entries before it. A failed check throws a {@link
 * CommandException}.
 */
final class EndMarkValidator {
  private static final String REMEDY =
      " Export it again. To import a file that was edited, or that never had an end mark,"
          + " add --no-end-mark.";

  private final boolean isChecked;
  private long entries;
  private boolean isSeen;

  /**
   * Creates the validator. If {@code isChecked} is false, an end mark is neither required nor
   * checked.
   */
  EndMarkValidator(boolean isChecked) {
    this.isChecked = isChecked;
  }

  void onEntry() {
    require(!isSeen, "The input continues after its end mark.");
    entries++;
  }

  void onMark(long count) {
    require(
        count == entries,
        "The end mark counts " + Plurals.entries(count) + ", but the input has " + entries + '.');
    isSeen = true;
  }

  void onEnd() {
    require(
        isSeen,
        "The input has no end mark after " + Plurals.entries(entries) + ": it may be truncated.");
  }

  private void require(boolean holds, String fact) {
    if (isChecked && !holds) {
      throw CommandException.usage(fact + REMEDY);
    }
  }
}
