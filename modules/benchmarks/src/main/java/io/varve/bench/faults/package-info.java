/**
 * Three nodes of one group as processes of their own, to which everything happens that a machine or
 * a network can do, while clients write and know every right answer.
 */
@NullMarked
package io.varve.bench.faults;

import org.jspecify.annotations.NullMarked;
