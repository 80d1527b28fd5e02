package io.varve.security;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Reports whether the keys of all issuers can be fetched. Thread-safe. */
public final class IssuerMonitor {
  private final List<JwksCache> caches = new CopyOnWriteArrayList<>();

  JwksCache add(JwksCache keys) {
    caches.add(keys);
    return keys;
  }

  /** Whether the last fetch from any issuer failed. Never waits for a fetch. */
  public boolean isFailing() {
    return caches.stream().anyMatch(JwksCache::isFailing);
  }
}
