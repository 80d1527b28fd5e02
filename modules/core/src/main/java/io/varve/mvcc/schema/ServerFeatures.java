package io.varve.mvcc.schema;

import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The features for which only a server may write to a store. Only the server's settings say which
 * keys the etcd API or a chain owns, and which commits a backup still needs. Thread-safe: it keeps
 * no state of its own. Rows in {@code meta}:
 *
 * <pre>
 * server-only          | the names of the features, joined by ", "; UTF-8 |
 * server-only-restored | empty: no server has opened the store since it was restored |
 * </pre>
 */
public record ServerFeatures(StorageService storage) {
  /** The feature that ends with a restore, because a restored store begins a new backup. */
  public static final String BACKUP = "continuous backup";

  private static final MetaRow FEATURES = new MetaRow("server-only");
  private static final MetaRow RESTORED = new MetaRow("server-only-restored");
  private static final String SEPARATOR = ", ";

  /** Returns the key of the row that {@link #parse} reads. */
  public static byte[] key() {
    return FEATURES.key();
  }

  /** Returns the features in a row, which is null if the store has no such features. */
  public static List<String> parse(byte @Nullable [] row) {
    return row == null
        ? List.of()
        : List.of(new String(row, StandardCharsets.UTF_8).split(SEPARATOR, -1));
  }

  /** Returns the features that a restore of a store with {@code features} keeps. */
  public static List<String> afterRestore(List<String> features) {
    return features.stream().filter(feature -> !feature.equals(BACKUP)).toList();
  }

  /**
   * Records the features of the server that has opened the store. The server that has restored the
   * store gives up no feature, because it may serve only to restore.
   */
  public void record(List<String> ofServer) {
    List<String> stored = read();
    if (RESTORED.get(storage) != null) {
      List<String> both = Stream.concat(stored.stream(), ofServer.stream()).distinct().toList();
      storage.write(RESTORED.set(rows(both), null));
    } else if (!stored.equals(ofServer)) {
      storage.write(rows(ofServer));
    }
  }

  /** Adapts the rows of a copy that becomes a restored store. */
  public void resetForRestore() {
    List<String> stored = read();
    if (!stored.isEmpty()) {
      storage.write(RESTORED.set(rows(afterRestore(stored)), new byte[0]));
    }
  }

  private List<String> read() {
    return parse(FEATURES.get(storage));
  }

  private static StorageBatch rows(List<String> features) {
    byte[] row = String.join(SEPARATOR, features).getBytes(StandardCharsets.UTF_8);
    return FEATURES.set(new StorageBatch(), features.isEmpty() ? null : row);
  }
}
