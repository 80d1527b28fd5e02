package io.varve.txn;

import io.varve.model.Key;
import io.varve.model.Revision;
import java.util.List;

/**
 * The result of a closure that ran in a transaction and was committed.
 *
 * @param revision the revision of its commit, or of its snapshot if it wrote nothing
 * @param generatedKeys the keys of {@link WriteView#append}, in order
 */
public record Executed<T>(
    T result, Revision revision, boolean wrote, int attempts, List<Key> generatedKeys) {}
