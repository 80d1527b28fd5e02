package io.varve.evm.trace;

/** Ends an execution whose trace would exceed the limit of its tracer. */
public final class TraceTooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  TraceTooLargeException(long maxBytes) {
    super("The trace exceeds " + maxBytes + " bytes. Ask for fewer steps or less detail.");
  }
}
