/**
 * Prepares the replay of a store's log. This package detects lost writes, opens the commit log, and
 * returns a {@link io.varve.mvcc.recovery.RecoveryPlan}. Also prepares a restored checkpoint for
 * its first start.
 */
@NullMarked
package io.varve.mvcc.recovery;

import org.jspecify.annotations.NullMarked;
