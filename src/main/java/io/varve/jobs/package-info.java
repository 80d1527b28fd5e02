/**
 * Maintenance that runs at intervals and on demand: flush, prune, expiry. A {@link
 * io.varve.jobs.Job} does its work once; {@link io.varve.jobs.JobSchedules} starts flush, prune and
 * expiry at their intervals.
 */
@NullMarked
package io.varve.jobs;

import org.jspecify.annotations.NullMarked;
