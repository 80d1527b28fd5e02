/** What the tables of a store have in common: their interface, and the kinds of their rows. */
@NullMarked
package io.varve.mvcc.table;

import org.jspecify.annotations.NullMarked;
