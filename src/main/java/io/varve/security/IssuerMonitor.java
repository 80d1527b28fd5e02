package io.varve.security;

import io.varve.security.oidc.IssuerKeys;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Reports whether the keys of all issuers can be fetched. Thread-safe. */
public final class IssuerMonitor {
  private final List<IssuerKeys> caches = new CopyOnWriteArrayList<>();

  IssuerKeys add(IssuerKeys keys) {
    caches.add(keys);
    return keys;
  }

  /** Whether the last fetch from any issuer failed. Never waits for a fetch. */
  public boolean isFailing() {
    return caches.stream().anyMatch(IssuerKeys::isFailing);
  }
}
