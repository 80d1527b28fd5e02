/**
 * Runs the nodes of a cluster as processes, injects faults into their network, disks and processes,
 * and checks the responses that clients get meanwhile. See {@code
 * docs/internals/cluster-faults.md}, and {@code docs/internals/power-cuts.md} for {@link
 * io.varve.faults.powercut.PowerCutRun}.
 */
@NullMarked
package io.varve.faults.cluster;

import org.jspecify.annotations.NullMarked;
