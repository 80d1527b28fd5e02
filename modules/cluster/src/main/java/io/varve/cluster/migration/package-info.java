/**
 * Lets a cluster upgrade node by node from the preceding release, and reads what earlier releases
 * have stored in the Raft log.
 */
@NullMarked
package io.varve.cluster.migration;

import org.jspecify.annotations.NullMarked;
