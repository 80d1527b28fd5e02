package io.varve.etcd.store;

/**
 * A lease as it is stored.
 *
 * @param owner a digest of the id of the caller that granted the lease; empty if the lease was
 *     imported, was granted without authentication, or was granted by version 0.3.0
 */
public record Lease(long id, long ttlSeconds, String owner) {}
