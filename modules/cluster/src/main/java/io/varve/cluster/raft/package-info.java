/** The Ratis server of a node, with its options, its files and the format of its log entries. */
@NullMarked
package io.varve.cluster.raft;

import org.jspecify.annotations.NullMarked;
