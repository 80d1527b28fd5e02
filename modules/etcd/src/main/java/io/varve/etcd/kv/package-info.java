/** Implements the calls for keys and leases, independently of transports and of other nodes. */
@NullMarked
package io.varve.etcd.kv;

import org.jspecify.annotations.NullMarked;
