/** Keeps the keys and leases of the etcd API in a reserved range of the store. */
@NullMarked
package io.varve.etcd.store;

import org.jspecify.annotations.NullMarked;
