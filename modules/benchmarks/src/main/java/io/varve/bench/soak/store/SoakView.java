package io.varve.bench.soak.store;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and writes within a transaction. */
public interface SoakView {
  @Nullable StoredEntry get(String key);

  List<StoredEntry> scan(KeySpan span);

  void put(String key, String value);

  void delete(String key);
}
