/** Distributed locks and leader elections, from {@link io.varve.client.VarveClient#lock}. */
@NullMarked
package io.varve.client.lock;

import org.jspecify.annotations.NullMarked;
