package io.varve.etcd.model;

import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The caller of one call. Each {@code require} method throws {@link EtcdError#PERMISSION_DENIED}.
 * Used by one thread at a time.
 */
public interface Caller {
  /** Returns the id that owns leases and shares; empty for an anonymous caller. */
  String id();

  /** Returns the name that is recorded as the author of commits; empty for an anonymous caller. */
  String author();

  boolean mayRead(KeyInterval keys);

  boolean mayWrite(KeyInterval keys);

  /** Whether the caller may learn figures of the whole store, such as its size. */
  boolean mayObserve();

  void requireRead(KeyInterval keys);

  void requireWrite(KeyInterval keys);

  /** Requires that the caller may read at least one key. */
  void requireSomeRead();

  /** Requires that the caller may write at least one key. */
  void requireSomeWrite();

  /** Requires that the caller may run the maintenance of the service. */
  void requireOperator();

  /** Requires that the caller may administer the service. */
  void requireAdmin();

  /**
   * Whether the caller's credentials still grant all of the caller's permissions. The result may be
   * up to one second old.
   */
  boolean hasKeptRights();

  /**
   * Counts a request against the caller's rate limits. Throws {@link EtcdError#TOO_MANY_REQUESTS}.
   *
   * @param isUpkeep whether the request only releases a lock or a lease; such requests have an
   *     extra allowance, so this is evaluated only if the caller is over a rate limit
   */
  void admit(BooleanSupplier isUpkeep);

  /** Counts bytes against the caller's byte rate. Above that rate, later requests are refused. */
  void countBytes(long bytes);

  /**
   * Writes the audit log if the call was refused or administrative.
   *
   * @param failure null for success
   * @param parameters the parameters of an administrative request to record in the audit log
   */
  void audit(@Nullable EtcdException failure, Map<String, String> parameters);
}
