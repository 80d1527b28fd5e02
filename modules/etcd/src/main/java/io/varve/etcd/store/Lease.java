package io.varve.etcd.store;

/**
 * A lease as it is stored.
 *
 * @param owner a digest of the id of the caller that granted the lease; empty if the lease was
 *     imported, was granted without authentication, or is stored without this field
 */
public record Lease(long id, long ttlSeconds, String owner) {}
