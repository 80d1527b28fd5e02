package io.varve.mvcc.expiry;

import io.varve.model.Key;
import io.varve.model.Revision;

/**
 * The expiry of a version of a key.
 *
 * @param atMs the time, in milliseconds since 1970
 */
public record Expiry(long atMs, Revision revision, Key key) {}
