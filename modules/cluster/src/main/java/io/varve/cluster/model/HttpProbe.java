package io.varve.cluster.model;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Calls the HTTP address of a member in the way in which requests are forwarded to it. */
@FunctionalInterface
public interface HttpProbe {
  /**
   * Returns the id of the process that responds, or null if the response names none. Throws if
   * there is no response within a few seconds.
   */
  @Nullable String processAt(Member member) throws IOException, InterruptedException;
}
