/** The messages between nodes, generated from {@code cluster.proto}. */
@NullMarked
package io.varve.cluster.proto;

import org.jspecify.annotations.NullMarked;
