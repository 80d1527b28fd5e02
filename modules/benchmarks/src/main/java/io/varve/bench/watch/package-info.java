/** Measures how commits reach those who watch, in Varve and in etcd. */
@org.jspecify.annotations.NullMarked
package io.varve.bench.watch;
