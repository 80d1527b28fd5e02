/**
 * All decisions of a node, without I/O, threads, clocks or Ratis. Start at {@code NodeController}.
 */
@NullMarked
package io.varve.cluster.control;

import org.jspecify.annotations.NullMarked;
