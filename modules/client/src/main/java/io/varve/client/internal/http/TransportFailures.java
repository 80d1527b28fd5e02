package io.varve.client.internal.http;

import io.varve.client.FailureKind;
import io.varve.client.ForbiddenException;
import io.varve.client.UnauthenticatedException;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import java.io.EOFException;
import java.net.ConnectException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * Creates the exceptions for requests that got no response. In each method, {@code what} is the
 * name of the request for the message.
 */
public final class TransportFailures {
  private TransportFailures() {}

  /** Returns the exception for a call that the client refuses, and would refuse again. */
  public static VarveException refused(String code, String detail, @Nullable Throwable cause) {
    return new VarveException(VarveProblem.of(0, code, detail, false), FailureKind.REFUSED, cause);
  }

  /** Returns the exception for a call that has done nothing, and may succeed later. */
  public static VarveException retryable(String code, String detail, @Nullable Throwable cause) {
    return new VarveException(VarveProblem.of(0, code, detail, true), FailureKind.RETRYABLE, cause);
  }

  private static VarveException noResponse(String detail, @Nullable Throwable cause) {
    return new VarveException(
        VarveProblem.of(0, VarveProblem.NO_RESPONSE, detail, true), FailureKind.UNKNOWN, cause);
  }

  public static VarveException incomplete(String what, String why, @Nullable Throwable cause) {
    return noResponse("The response to " + what + " is incomplete: " + why, cause);
  }

  /** Throws if the number of received entries differs from the number in the end mark. */
  public static void requireCount(String what, long sent, long received) {
    if (sent != received) {
      throw incomplete(what, "it has " + received + " of " + sent + " entries. Read again.", null);
    }
  }

  /** Returns the exception for an exchange that has failed, or was aborted. */
  static VarveException of(Exchange exchange, Exception failure) {
    Throwable reason = exchange.explain(failure);
    if (!exchange.isSent()) {
      String host = exchange.endpoint().host().getHostName();
      reason = new ConnectException("Cannot connect to " + host + ".").initCause(reason);
    }
    return of(exchange.attempt().call().name(), reason);
  }

  /**
   * Returns the exception for a failed connection. A {@link ConnectException} means that nothing
   * was sent.
   */
  static VarveException of(String what, Throwable cause) {
    if (Thread.currentThread().isInterrupted()) {
      return interrupted(what, cause);
    }
    boolean wasSent = !(cause instanceof ConnectException);
    if (isRefusedHandshake(wasSent ? cause : cause.getCause())) {
      // A server reads no request before it has accepted the client's certificate.
      String detail =
          " was not sent: the TLS handshake failed. The certificate of the server or of the"
              + " client is not accepted, or they share no version of TLS.";
      return refused(VarveProblem.TLS_FAILED, what + detail, cause);
    }
    if (!wasSent) {
      String detail = what + " was not sent: the server cannot be reached.";
      return retryable(VarveProblem.NO_RESPONSE, detail, cause);
    }
    String reasons = "the connection broke, or the server has stopped or is too slow.";
    return noResponse(what + " got no response in time: " + reasons, cause);
  }

  /**
   * Returns whether a TLS handshake was refused. A handshake that failed because its connection
   * broke, for example when the server stopped, does not count as refused.
   */
  private static boolean isRefusedHandshake(@Nullable Throwable failure) {
    return failure instanceof SSLHandshakeException
        && !(failure.getCause() instanceof EOFException
            || failure.getCause() instanceof SocketException);
  }

  /**
   * Returns whether an interrupt has broken a request. An interrupt can close a channel even after
   * its thread has caught the {@link InterruptedException}, and so without a flag.
   */
  public static boolean isOfInterrupt(VarveException failure) {
    Throwable cause = failure.getCause();
    while (cause != null && !(cause instanceof ClosedChannelException)) {
      cause = cause.getCause();
    }
    return cause != null || failure.code().equals(VarveProblem.INTERRUPTED);
  }

  public static VarveException interrupted(String what, Throwable cause) {
    VarveProblem problem =
        VarveProblem.of(0, VarveProblem.INTERRUPTED, what + " was interrupted.", false);
    return new VarveException(problem, FailureKind.UNKNOWN, cause);
  }

  /**
   * Returns the exception for a write that was not sent, since the request for a client id failed.
   */
  static VarveException noClientId(String what, VarveException failure) {
    return notSent(failure.problem().detail().replace("POST /v1/clients", what), failure);
  }

  /** Returns the exception for a write that was not sent, since a fence before it failed. */
  static VarveException notFenced(String what, VarveException failure) {
    return notSent(
        what
            + " was not sent, because an earlier write with an unknown outcome could not be fenced:"
            + " "
            + failure.problem().detail(),
        failure);
  }

  private static VarveException notSent(String detail, VarveException failure) {
    if (failure instanceof UnauthenticatedException || failure instanceof ForbiddenException) {
      return failure;
    }
    VarveProblem problem = failure.problem();
    return new VarveException(
        new VarveProblem(
            problem.status(), problem.code(), detail, problem.retryable(), problem.members()),
        failure.failureKind() == FailureKind.REFUSED ? FailureKind.REFUSED : FailureKind.RETRYABLE,
        failure.retryAfter(),
        failure.getCause());
  }

  /**
   * Creates the exception for a response to {@code what} that cannot be understood. The message
   * leaves out the response, which may hold values.
   */
  public static VarveException unexpected(int status, String what) {
    return new VarveException(
        VarveProblem.of(
            status,
            VarveProblem.UNEXPECTED_RESPONSE,
            what
                + " got a response that does not match Varve's API. Check the URL, and any"
                + " proxy between the client and the server.",
            false),
        FailureKind.UNKNOWN,
        null);
  }
}
