/** Runs the methods with {@link io.varve.spring.listener.VarveListener} for the jobs of queues. */
@NullMarked
package io.varve.spring.listener;

import org.jspecify.annotations.NullMarked;
