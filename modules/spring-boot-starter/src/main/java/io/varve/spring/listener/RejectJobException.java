package io.varve.spring.listener;

/** Thrown by a {@link VarveListener} to make its job a dead letter without further attempts. */
public class RejectJobException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Creates the exception; its message is stored with the dead letter. */
  public RejectJobException(String message) {
    super(message);
  }

  /** Creates the exception with a cause, which is logged. */
  public RejectJobException(String message, Throwable cause) {
    super(message, cause);
  }
}
