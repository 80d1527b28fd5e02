/** Takes a store into or out of a cluster, before any node runs. */
@NullMarked
package io.varve.cluster.standalone;

import org.jspecify.annotations.NullMarked;
