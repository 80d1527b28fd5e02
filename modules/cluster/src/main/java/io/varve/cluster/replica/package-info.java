/**
 * The store as the state machine of Raft: it applies entries, leads or follows, and installs
 * snapshots.
 */
@NullMarked
package io.varve.cluster.replica;

import org.jspecify.annotations.NullMarked;
