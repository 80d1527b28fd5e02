package io.varve.evm.machine;

import java.util.ArrayList;
import java.util.List;

/**
 * The steps that undo the changes of a transaction. Gas limits their number, because each change
 * was paid for.
 */
final class Journal {
  private final List<Runnable> undos = new ArrayList<>();

  void add(Runnable undo) {
    undos.add(undo);
  }

  int mark() {
    return undos.size();
  }

  void revertTo(int mark) {
    while (undos.size() > mark) {
      undos.removeLast().run();
    }
  }
}
