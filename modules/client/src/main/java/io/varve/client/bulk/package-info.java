/** The progress and the results of {@link io.varve.client.VarveClient#bulkLoad}. */
@NullMarked
package io.varve.client.bulk;

import org.jspecify.annotations.NullMarked;
