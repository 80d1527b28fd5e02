package io.varve.client;

import java.util.List;

/** The versions of a key, as far back as the store retains them. */
public record KeyHistory(VarveKey key, List<VarveVersion> versions, boolean more) {
  public KeyHistory {
    versions = List.copyOf(versions);
  }
}
