package io.varve.cli.output;

import com.github.difflib.DiffUtils;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.algorithm.myers.MyersDiff;
import com.github.difflib.patch.AbstractDelta;
import com.github.difflib.patch.Chunk;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Finds the elements that were removed from a list and added to it, at a bounded cost. */
final class ListDiff {
  /**
   * The limit for the number of edits times the total length of both lists. The running time of
   * Myers' algorithm is at most proportional to this product.
   */
  private static final int MAX_COST = 16_000_000;

  private ListDiff() {}

  /**
   * Reports the indexes of the removed and the added elements, in the order of the lists. If the
   * shortest edit script is too expensive to find, all elements between the first difference and
   * the last difference are reported as replaced.
   */
  static <T> void compare(List<T> before, List<T> after, IntConsumer removed, IntConsumer added) {
    int start = 0;
    int beforeEnd = before.size();
    int afterEnd = after.size();
    while (start < Math.min(beforeEnd, afterEnd) && before.get(start).equals(after.get(start))) {
      start++;
    }
    while (start < Math.min(beforeEnd, afterEnd)
        && before.get(beforeEnd - 1).equals(after.get(afterEnd - 1))) {
      beforeEnd--;
      afterEnd--;
    }
    try {
      for (AbstractDelta<T> delta :
          deltas(before.subList(start, beforeEnd), after.subList(start, afterEnd))) {
        indexes(start, delta.getSource()).forEach(removed);
        indexes(start, delta.getTarget()).forEach(added);
      }
    } catch (TooExpensiveException _) {
      IntStream.range(start, beforeEnd).forEach(removed);
      IntStream.range(start, afterEnd).forEach(added);
    }
  }

  private static <T> List<AbstractDelta<T>> deltas(List<T> before, List<T> after) {
    var limit = new EditLimit(MAX_COST / Math.max(1, before.size() + after.size()));
    return DiffUtils.diff(before, after, new MyersDiff<T>(), limit).getDeltas();
  }

  private static IntStream indexes(int offset, Chunk<?> chunk) {
    int first = offset + chunk.getPosition();
    return IntStream.range(first, first + chunk.size());
  }

  /** Aborts the algorithm, which reports one step for each edit, after {@code maxEdits} edits. */
  private record EditLimit(int maxEdits) implements DiffAlgorithmListener {
    @Override
    public void diffStart() {}

    @Override
    public void diffStep(int edits, int max) {
      if (edits > maxEdits) {
        throw new TooExpensiveException();
      }
    }

    @Override
    public void diffEnd() {}
  }

  private static final class TooExpensiveException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }
}
