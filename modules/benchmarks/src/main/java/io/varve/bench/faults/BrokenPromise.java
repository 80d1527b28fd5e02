package io.varve.bench.faults;

/** Thrown when a server does not have, or does not do, what it has promised. */
final class BrokenPromise extends RuntimeException {
  private static final long serialVersionUID = 1;

  BrokenPromise(String message) {
    super(message);
  }
}
