/** Compares the etcd API with etcd itself, and runs etcd's clients against it. */
@NullMarked
package io.varve.etcd.compatibility;

import org.jspecify.annotations.NullMarked;
