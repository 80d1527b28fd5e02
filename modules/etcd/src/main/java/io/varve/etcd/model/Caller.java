package io.varve.etcd.model;

import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The caller of one call. Each {@code require} throws {@link EtcdError#PERMISSION_DENIED}. Used by
 * one thread at a time.
 */
public interface Caller {
  /** The author of its commits; empty for an anonymous caller. */
  String id();

  boolean mayRead(KeyInterval keys);

  boolean mayWrite(KeyInterval keys);

  void requireRead(KeyInterval keys);

  void requireWrite(KeyInterval keys);

  /** Requires that it may read at least one key. */
  void requireSomeRead();

  /** Requires that it may write at least one key. */
  void requireSomeWrite();

  /** Requires that it may run the maintenance of the service. */
  void requireOperator();

  /** Requires that it may administer the service. */
  void requireAdmin();

  /** Whether its credentials still give it all its rights, as of a second ago at most. */
  boolean hasKeptRights();

  /** Whether its share lets it add to a table, of whose {@code used} units it has {@code own}. */
  boolean mayAdd(long own, long used, long limit);

  /**
   * Counts a request against its rates. Throws {@link EtcdError#TOO_MANY_REQUESTS}.
   *
   * @param isUpkeep whether the request only gives back a lock or a lease, which has an allowance
   *     beyond the rates; asked only if the caller is over one
   */
  void admit(BooleanSupplier isUpkeep);

  /** Counts bytes against its rate; beyond it, later requests are refused. */
  void countBytes(long bytes);

  /**
   * Writes the audit log if the call was refused or administrative.
   *
   * @param failure null for success
   * @param parameters what the line tells of an administrative request
   */
  void audit(@Nullable EtcdException failure, Map<String, String> parameters);
}
