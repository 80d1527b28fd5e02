package io.varve.memtable;

import io.varve.log.Commit;
import org.jspecify.annotations.NullMarked;

/** Memtables for tests of what is done with them. */
@NullMarked
public final class TestMemTables {
  private TestMemTables() {}

  public static MemTable of(Commit... commits) {
    MemTable memTable = new MemTable();
    for (Commit commit : commits) {
      memTable.apply(commit);
    }
    return memTable;
  }
}
