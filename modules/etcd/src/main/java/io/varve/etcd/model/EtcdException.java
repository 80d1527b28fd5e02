package io.varve.etcd.model;

import io.grpc.Status;

/**
 * Ends a call with a gRPC status. The exception has no stack trace, because it reports an expected
 * outcome.
 */
public final class EtcdException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Status.Code code;
  private final String text;

  public EtcdException(Status.Code code, String text) {
    super(text, null, false, false);
    this.code = code;
    this.text = text;
  }

  /** Returns the error for a request that cannot be decoded, or that makes no sense. */
  public static EtcdException malformed(String text) {
    return new EtcdException(Status.Code.INVALID_ARGUMENT, text);
  }

  public Status.Code code() {
    return code;
  }

  public String text() {
    return text;
  }

  public boolean is(EtcdError error) {
    return text.equals(error.text());
  }

  /** Whether the store has refused the call only temporarily, so that the call can be repeated. */
  public boolean isRefusedForNow() {
    return is(EtcdError.NO_LEADER) || is(EtcdError.STOPPED);
  }
}
