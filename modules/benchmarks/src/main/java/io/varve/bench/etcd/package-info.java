/** Measures servers of etcd's v3 API beside each other, with one gRPC client. */
@NullMarked
package io.varve.bench.etcd;

import org.jspecify.annotations.NullMarked;
