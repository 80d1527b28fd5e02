package io.varve.evm.machine;

import io.varve.evm.machine.ExecutionResult.Status;

/** Ends the running message exceptionally. It has no stack trace, as contracts cause it cheaply. */
final class ExceptionalHalt extends RuntimeException {
  private static final long serialVersionUID = 1;

  final Status status;

  ExceptionalHalt(Status status) {
    super(status.description(), null, false, false);
    this.status = status;
  }
}
