/**
 * Runs the nodes of a cluster as processes, injects faults into their network, disks and processes,
 * and checks the responses that clients get meanwhile. See {@code modules/fault-tests/README.md},
 * which also describes {@link io.varve.faults.powercut.PowerCutRun}.
 */
@NullMarked
package io.varve.faults.cluster;

import org.jspecify.annotations.NullMarked;
