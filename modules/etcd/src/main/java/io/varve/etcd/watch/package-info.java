/** Implements the protocol of a watch stream, independently of the transport. */
@NullMarked
package io.varve.etcd.watch;

import org.jspecify.annotations.NullMarked;
