package io.varve.evm.machine;

import io.varve.evm.machine.Execution.Status;

/** Ends the running message exceptionally. It has no stack trace, as contracts cause it cheaply. */
final class Halt extends RuntimeException {
  private static final long serialVersionUID = 1;

  final Status status;

  Halt(Status status) {
    super(status.description(), null, false, false);
    this.status = status;
  }
}
