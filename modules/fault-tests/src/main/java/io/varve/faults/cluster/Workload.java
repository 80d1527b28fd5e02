package io.varve.faults.cluster;

import java.io.IOException;
import java.util.List;

/** Clients that use every node of a cluster, and check the responses. Thread-safe. */
interface Workload extends AutoCloseable {
  /** Waits for the writes under way, and begins no more until this thread resumes them. */
  void suspendWrites();

  void resumeWrites();

  /** Attempts one write at a node while the others are suspended; returns whether it succeeded. */
  boolean writeAt(Node node);

  /** Checks that a linearizable read at a node sees the last write, if the node responds. */
  void readAt(Node node);

  /** Returns the counts of a run that is over. */
  FaultReport.Load load();

  /** Removes and returns the broken guarantees that were found since the last call. */
  List<String> takeWrong();

  /** Ends the clients, and compares the data of each node with what was acknowledged. */
  void finish() throws IOException;

  @Override
  void close();
}
