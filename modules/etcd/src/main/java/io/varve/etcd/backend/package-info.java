/** What the etcd API needs of the service: a store, its cluster, access rules and limits. */
@NullMarked
package io.varve.etcd.backend;

import org.jspecify.annotations.NullMarked;
