/** Presents the surrounding service and this node, standalone or in a cluster, to the etcd API. */
@NullMarked
package io.varve.etcd.node;

import org.jspecify.annotations.NullMarked;
