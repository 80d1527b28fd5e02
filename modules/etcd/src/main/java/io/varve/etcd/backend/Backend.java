package io.varve.etcd.backend;

import java.util.function.Supplier;

/**
 * The service in which the API runs. Thread-safe. Every method in this package that can fail throws
 * {@link EtcdException}.
 */
public interface Backend {
  /** Returns the store that is open now. A reopening or a restore replaces it. */
  Store store();

  /** Returns this node, which is alone or a member of a cluster. */
  Node node();

  /** Whether callers must authenticate. */
  boolean requiresCredentials();

  /**
   * Identifies the caller of one call. Logs a refusal in the audit log.
   *
   * @param method the full name of the gRPC method
   */
  Caller authenticate(Credentials credentials, String method);

  /** Opens an empty share of the heap that all requests may hold. */
  Allocation allocate();

  /** Opens an empty share of the smaller limit on calls that have not authenticated yet. */
  Allocation allocateUnauthenticated();

  /** Runs a read within the limit of concurrent reads. */
  <T> T read(Supplier<T> work);

  /** Runs a write within the limit of concurrent writes. */
  <T> T write(Supplier<T> work);
}
