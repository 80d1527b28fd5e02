package io.varve.etcd.node;

import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.Caller;
import io.varve.etcd.model.Connection;
import io.varve.etcd.model.Credentials;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.store.SessionStore;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The service in which the API runs, with its access rules and limits. Thread-safe. Every method
 * that can fail throws {@link EtcdException}.
 */
public interface Backend {
  /** Returns the store that is open now. A reopening or a restore replaces the store. */
  SessionStore store();

  /** Returns this node, which is standalone or a member of a cluster. */
  Node node();

  /** Whether callers must authenticate. */
  boolean requiresCredentials();

  /**
   * Identifies the caller of one call. Logs a refusal in the audit log.
   *
   * @param method the full name of the gRPC method
   */
  Caller authenticate(Credentials credentials, String method);

  /** Returns the id of the caller that has these credentials, or null. Writes no audit line. */
  @Nullable String identify(Credentials credentials);

  /** Returns an empty allocation from the heap budget that all requests share. */
  Allocation allocate();

  /**
   * Returns a function that keeps a port with {@code maxConnections} connections available to new
   * callers. The function receives all open connections twice a second, and closes the connections
   * that exceed their caller's share.
   */
  Consumer<List<Connection>> connectionShares(int maxConnections);

  /** Runs a read within the caller's share of the concurrent reads. */
  <T> T read(Caller caller, Supplier<T> work);

  /** Runs a write within the caller's share of the concurrent writes. */
  <T> T write(Caller caller, Supplier<T> work);
}
