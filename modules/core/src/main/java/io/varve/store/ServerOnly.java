package io.varve.store;

import io.varve.checkpoint.DataDirectoryRestore;
import io.varve.migration.ServerOnlyFile;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.schema.ServerFeatures;
import io.varve.storage.rocksdb.OfflineMetaReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the library from writing to a store that has {@link ServerFeatures}. */
public final class ServerOnly {
  private static final Logger log = LoggerFactory.getLogger(ServerOnly.class);

  private ServerOnly() {}

  /**
   * Records the features of the server that has opened the store in {@code directory}, such as
   * {@code etcd API}. A failure is only logged, so that a full disk can be served.
   */
  public static void record(MvccStore store, Path directory, List<String> features) {
    if (store.state() == StoreState.READ_ONLY) {
      return;
    }
    try {
      store.metadata().recordServerFeatures(features);
      new ServerOnlyFile(directory).delete();
    } catch (IOException | StoreException e) {
      log.warn("Cannot record the server's features; do not open the store with the library.", e);
    }
  }

  /** Throws {@code STORE_UNAVAILABLE} if the closed store needs its server. Changes nothing. */
  public static void requireNoFeatures(Path directory) {
    List<String> inFile = new ServerOnlyFile(directory).features();
    requireNone("directory", "start the server once", inFile.isEmpty() ? read(directory) : inFile);
  }

  /** Throws {@code STORE_UNAVAILABLE} if a store restored from the checkpoint needs its server. */
  public static void requireRestorable(Path checkpoint) {
    requireNone(
        "checkpoint",
        "restore it with the server, and then start the server once more",
        ServerFeatures.afterRestore(read(checkpoint)));
  }

  private static List<String> read(Path directory) {
    Path database = DataDirectoryRestore.nextDatabase(directory);
    return ServerFeatures.parse(OfflineMetaReader.find(database, ServerFeatures.key()));
  }

  private static void requireNone(String subject, String remedy, List<String> features) {
    if (!features.isEmpty()) {
      throw StoreErrors.unavailable(
          ("The %s belongs to a server with features that the library would damage (%s). Use the"
                  + " server. To give these features up, %s without them.")
              .formatted(subject, String.join(", ", features), remedy));
    }
  }
}
