package io.varve.evm.crypto;

/** Reports that an operation needs a native library that this process could not load. */
public final class MissingLibraryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  MissingLibraryException(String message) {
    super(message);
  }
}
