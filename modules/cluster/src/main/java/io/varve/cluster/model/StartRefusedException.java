package io.varve.cluster.model;

import java.io.IOException;

/** Thrown if this node's disk or class path does not let it start; the message has the remedy. */
public final class StartRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  /** Creates the exception; {@code message} is shown to the operator as it is. */
  public StartRefusedException(String message) {
    super(message);
  }
}
