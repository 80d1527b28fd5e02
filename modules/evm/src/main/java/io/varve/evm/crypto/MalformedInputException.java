package io.varve.evm.crypto;

/**
 * Refuses the input of a curve operation. A contract can cause it at will, so it has no stack
 * trace.
 */
public final class MalformedInputException extends Exception {
  private static final long serialVersionUID = 1;

  private MalformedInputException(String message) {
    super(message, null, false, false);
  }

  static void require(boolean condition, String otherwise) throws MalformedInputException {
    if (!condition) {
      throw new MalformedInputException(otherwise);
    }
  }
}
