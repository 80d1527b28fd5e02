package io.varve.security;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Reports whether the keys of all issuers can be fetched. Thread-safe. */
public final class IssuerMonitor {
  private final List<JwksCache> watched = new CopyOnWriteArrayList<>();

  JwksCache watch(JwksCache keys) {
    watched.add(keys);
    return keys;
  }

  /** Whether the last fetch from any issuer failed. Never waits for a fetch. */
  public boolean isFailing() {
    return watched.stream().anyMatch(JwksCache::isFailing);
  }
}
