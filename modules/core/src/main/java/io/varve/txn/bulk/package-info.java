/** Bulk loads, which commit many entries in chunks whose size follows the throughput. */
@NullMarked
package io.varve.txn.bulk;

import org.jspecify.annotations.NullMarked;
