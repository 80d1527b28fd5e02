/**
 * Handles the jobs of queues with methods that are annotated with {@link
 * io.varve.spring.listener.VarveListener}.
 */
@NullMarked
package io.varve.spring.listener;

import org.jspecify.annotations.NullMarked;
