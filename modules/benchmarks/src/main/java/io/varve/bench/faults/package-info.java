/**
 * Runs the nodes of a cluster as processes, injects faults into their network, disks and processes,
 * and checks the responses that clients get meanwhile. See {@code docs/cluster-faults.md}, and
 * {@code docs/power-cuts.md} for {@link io.varve.bench.faults.PowerCutRun}.
 */
@NullMarked
package io.varve.bench.faults;

import org.jspecify.annotations.NullMarked;
