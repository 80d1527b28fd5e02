/** Job queues, from {@link io.varve.client.VarveClient#queue}. */
@NullMarked
package io.varve.client.queue;

import org.jspecify.annotations.NullMarked;
