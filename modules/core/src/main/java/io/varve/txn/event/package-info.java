/** What listeners and metrics learn about transactions: outcomes, phase times and rates. */
@NullMarked
package io.varve.txn.event;

import org.jspecify.annotations.NullMarked;
