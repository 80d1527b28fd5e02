package io.varve.etcd.store;

/**
 * A lease as it is stored.
 *
 * @param owner a digest of the id of the caller that has granted it; empty for a lease that was
 *     imported, or granted without authentication or by version 0.3.0
 */
public record Lease(long id, long ttlSeconds, String owner) {}
