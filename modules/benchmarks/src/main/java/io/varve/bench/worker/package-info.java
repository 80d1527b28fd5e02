/** Worker JVMs that each run one store, and the protocol that controls them. */
@NullMarked
package io.varve.bench.worker;

import org.jspecify.annotations.NullMarked;
