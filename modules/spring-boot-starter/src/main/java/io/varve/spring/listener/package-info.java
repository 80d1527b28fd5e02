/**
 * Handles the jobs of queues with methods that are annotated with {@link
 * io.varve.spring.listener.VarveListener}, and changes of keys with {@link
 * io.varve.spring.listener.VarveChangeListener}.
 */
@NullMarked
package io.varve.spring.listener;

import org.jspecify.annotations.NullMarked;
