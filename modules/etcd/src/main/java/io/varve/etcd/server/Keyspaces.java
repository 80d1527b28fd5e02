package io.varve.etcd.server;

import io.varve.etcd.kv.Keyspace;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdSettings;
import io.varve.etcd.node.Backend;
import org.jspecify.annotations.Nullable;

/** Provides the {@link Keyspace} of the store that is open now. Thread-safe. */
final class Keyspaces {
  private final Backend backend;
  private final EtcdSettings settings;
  private volatile @Nullable Keyspace latest;

  Keyspaces(Backend backend, EtcdSettings settings) {
    this.backend = backend;
    this.settings = settings;
  }

  /** Returns the current keyspace. Throws {@link EtcdError#NO_LEADER} while no store is open. */
  Keyspace current() {
    Keyspace known = latest;
    return known != null && !known.store().isClosed() ? known : open();
  }

  private synchronized Keyspace open() {
    Keyspace known = latest;
    if (known == null || known.store().isClosed()) {
      known = new Keyspace(backend.store(), System::nanoTime, settings.maxLeaseHeapBytes());
      latest = known;
    }
    return known;
  }

  int leaseCount() {
    Keyspace known = latest;
    return known == null || known.store().isClosed() ? 0 : known.leaseCount();
  }
}
