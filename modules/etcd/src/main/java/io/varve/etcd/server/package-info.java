/** Routes the calls of the API, and serves them over gRPC and as JSON. */
@NullMarked
package io.varve.etcd.server;

import org.jspecify.annotations.NullMarked;
