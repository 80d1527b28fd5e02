package io.varve.memtable;

import io.varve.log.Commit;
import org.jspecify.annotations.NullMarked;

/** Overlay generations for tests of what is done with them. */
@NullMarked
public final class TestMemTables {
  private TestMemTables() {}

  public static MemTable of(Commit... commits) {
    MemTable generation = new MemTable();
    for (Commit commit : commits) {
      generation.apply(commit);
    }
    return generation;
  }
}
