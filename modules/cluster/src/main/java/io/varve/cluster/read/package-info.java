/** Linearizable reads on the leader and on followers: read index and leader lease. */
@NullMarked
package io.varve.cluster.read;

import org.jspecify.annotations.NullMarked;
