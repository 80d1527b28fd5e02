/** Presents this node to the etcd API: the service that it runs in, alone or in a cluster. */
@NullMarked
package io.varve.etcd.node;

import org.jspecify.annotations.NullMarked;
