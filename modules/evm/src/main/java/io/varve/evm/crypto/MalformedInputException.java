package io.varve.evm.crypto;

/**
 * Reports invalid input to a curve operation. The exception has no stack trace, because a contract
 * can cause it at will.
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
