/** The descriptions and statistics of conflicts between transactions. */
@NullMarked
package io.varve.txn.conflict;

import org.jspecify.annotations.NullMarked;
