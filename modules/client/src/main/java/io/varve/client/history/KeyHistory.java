package io.varve.client.history;

import io.varve.client.VarveKey;
import java.util.List;

/**
 * A page of the history of a key. The history reaches back as far as the store retains versions.
 *
 * @param key the key
 * @param versions the versions of the key, newest first
 * @param more whether the store has older versions than this page contains
 */
public record KeyHistory(VarveKey key, List<KeyVersion> versions, boolean more) {
  public KeyHistory {
    versions = List.copyOf(versions);
  }
}
