package io.varve.cluster.model;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Calls the HTTP address of a member in the same way as a forwarded request does. */
@FunctionalInterface
public interface HttpProbe {
  /**
   * Returns the id of the process that responds, or null if the response names none. Throws if
   * there is no response within a few seconds.
   */
  @Nullable String processAt(Member member) throws IOException, InterruptedException;
}
