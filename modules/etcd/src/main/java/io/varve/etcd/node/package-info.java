/** Presents this node, alone or in a cluster, to the etcd API. */
@NullMarked
package io.varve.etcd.node;

import org.jspecify.annotations.NullMarked;
