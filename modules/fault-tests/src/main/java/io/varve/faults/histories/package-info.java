/**
 * Records what clients of the HTTP API observe, in the history format of Jepsen, and checks such
 * histories. The recorder and the checker share only the file; docs/internals/correctness.md
 * describes it.
 */
@NullMarked
package io.varve.faults.histories;

import org.jspecify.annotations.NullMarked;
