/** The transport between nodes besides Raft itself: handshakes, probes, calls and certificates. */
@NullMarked
package io.varve.cluster.peer;

import org.jspecify.annotations.NullMarked;
