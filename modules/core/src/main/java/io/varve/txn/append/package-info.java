/** Generates the keys of appends, which sort in the order of their commits. */
@NullMarked
package io.varve.txn.append;

import org.jspecify.annotations.NullMarked;
