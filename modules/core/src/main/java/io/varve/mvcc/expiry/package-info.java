/** The order in which the versions of keys expire. */
@NullMarked
package io.varve.mvcc.expiry;

import org.jspecify.annotations.NullMarked;
