/** Tells operators and clients how the cluster is, and whether it would survive a failover. */
@NullMarked
package io.varve.cluster.status;

import org.jspecify.annotations.NullMarked;
