/** The isolation levels, options and limits of transactions. */
@NullMarked
package io.varve.txn.options;

import org.jspecify.annotations.NullMarked;
