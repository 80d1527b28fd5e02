package io.varve.spring.listener;

/**
 * Throw this exception from a {@link VarveListener} method to turn the current job into a dead
 * letter immediately, without further attempts.
 */
public class RejectJobException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception. The message is stored with the dead letter. */
  public RejectJobException(String message) {
    super(message);
  }

  /**
   * Creates the exception. The message is stored with the dead letter, and the cause is written to
   * the application's log.
   */
  public RejectJobException(String message, Throwable cause) {
    super(message, cause);
  }
}
