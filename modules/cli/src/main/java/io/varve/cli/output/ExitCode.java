package io.varve.cli.output;

import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import java.io.IOException;
import tools.jackson.core.JacksonException;

/** The exit codes of commands, for scripts. */
public enum ExitCode {
  OK(0),
  NOT_FOUND(1),
  USAGE(2),
  CONFLICT(3),
  REFUSED(4),
  UNAVAILABLE(5),
  /** A change is committed, and some instances apply it only after a restart. */
  RESTART(6);

  public final int code;

  ExitCode(int code) {
    this.code = code;
  }

  /** The exit code for an HTTP status; 0 stands for no response. */
  public static ExitCode ofStatus(int status) {
    return switch (status) {
      case 404, 410 -> NOT_FOUND;
      case 401, 403 -> REFUSED;
      case 409, 412, 428 -> CONFLICT;
      case 408, 429 -> UNAVAILABLE;
      default -> status >= 400 && status < 500 ? USAGE : UNAVAILABLE;
    };
  }

  /** The exit code for an exception that a command threw. */
  public static ExitCode of(Throwable failure) {
    return switch (failure) {
      case CommandException own -> own.exitCode();
      case VarveException e when e.code().equals(VarveProblem.NO_TOKEN) && !e.retryable() -> USAGE;
      case VarveException e -> ofStatus(e.status());
      // An IOException here concerns a file or the output, because a failed call is a
      // VarveException.
      case IllegalArgumentException _, IOException _, JacksonException _ -> USAGE;
      default -> UNAVAILABLE;
    };
  }
}
