package io.varve.mvcc.schema;

import io.varve.storage.ColumnFamily;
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

  private static final byte[] KEY = StoreMeta.ascii("server-only");
  private static final byte[] RESTORED_KEY = StoreMeta.ascii("server-only-restored");
  private static final String SEPARATOR = ", ";

  /** Returns the key of the row that {@link #parse} reads. */
  public static byte[] key() {
    return KEY.clone();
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
    if (storage.get(ColumnFamily.META, RESTORED_KEY) != null) {
      List<String> both = Stream.concat(stored.stream(), ofServer.stream()).distinct().toList();
      storage.write(rows(both).delete(ColumnFamily.META, RESTORED_KEY));
    } else if (!stored.equals(ofServer)) {
      storage.write(rows(ofServer));
    }
  }

  /** Adapts the rows of a copy that becomes a restored store. */
  public void resetForRestore() {
    List<String> stored = read();
    if (!stored.isEmpty()) {
      storage.write(rows(afterRestore(stored)).put(ColumnFamily.META, RESTORED_KEY, new byte[0]));
    }
  }

  private List<String> read() {
    return parse(storage.get(ColumnFamily.META, KEY));
  }

  private static StorageBatch rows(List<String> features) {
    byte[] row = String.join(SEPARATOR, features).getBytes(StandardCharsets.UTF_8);
    return features.isEmpty()
        ? new StorageBatch().delete(ColumnFamily.META, KEY)
        : new StorageBatch().put(ColumnFamily.META, KEY, row);
  }
}
