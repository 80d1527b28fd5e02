/**
 * Maintenance that runs at intervals and on demand: flush, prune and expiry. A {@link
 * io.varve.jobs.Job} does its work once. The program that has opened the store decides when each
 * job runs.
 */
@NullMarked
package io.varve.jobs;

import org.jspecify.annotations.NullMarked;
