package io.varve.log;

import io.varve.model.StoreId;
import java.util.HexFormat;

/**
 * Identifies a log of a store. A store that is restored gets a new log.
 *
 * @param storeId the store
 * @param logId the number of the log in its store: 1 for the first, and one more for each
 *     replacement
 */
public record LogIdentity(StoreId storeId, long logId) {
  /** The name of the directory of the log: store id and log id, 16 hexadecimal digits each. */
  public String directoryName() {
    return storeId.text() + "-" + HexFormat.of().toHexDigits(logId);
  }
}
