package io.varve.evm.machine;

import io.varve.evm.machine.ExecutionResult.Status;

/**
 * Ends the running message exceptionally. The exception has no stack trace, because contracts can
 * cause it cheaply.
 */
final class ExceptionalHalt extends RuntimeException {
  private static final long serialVersionUID = 1;

  final Status status;

  ExceptionalHalt(Status status) {
    super(status.description(), null, false, false);
    this.status = status;
  }
}
