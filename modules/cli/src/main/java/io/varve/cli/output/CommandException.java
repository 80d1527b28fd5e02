package io.varve.cli.output;

import io.varve.client.VarveException;
import org.jspecify.annotations.Nullable;

/** Thrown when a command fails. The message is for the person who typed the command. */
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ExitCode exitCode;

  public CommandException(ExitCode exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  /** Returns the failure of a command that was given wrong arguments or input. */
  public static CommandException usage(String message) {
    return new CommandException(ExitCode.USAGE, message);
  }

  /** Returns the failure of the sign-in that has caused a failed call, or null. */
  public static @Nullable CommandException behind(VarveException failure) {
    Throwable cause = failure.getCause();
    while (cause != null && !(cause instanceof CommandException)) {
      cause = cause.getCause();
    }
    return (CommandException) cause;
  }

  public ExitCode exitCode() {
    return exitCode;
  }
}
