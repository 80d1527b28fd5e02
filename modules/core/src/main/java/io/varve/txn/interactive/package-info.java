/** Interactive transactions, which take many requests and are found by id. */
@NullMarked
package io.varve.txn.interactive;

import org.jspecify.annotations.NullMarked;
