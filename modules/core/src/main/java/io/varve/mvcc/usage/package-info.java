/**
 * Measures how much of a store each range of keys takes. {@link io.varve.mvcc.usage.UsageSurvey}
 * reports that by folder, and {@link io.varve.mvcc.usage.StoredBytes} gives the cheaper figure by
 * which a full store admits writes.
 */
@NullMarked
package io.varve.mvcc.usage;

import org.jspecify.annotations.NullMarked;
