package io.varve.cli;

import io.varve.cli.output.KeyEscaping;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The streams and the environment that a shell gives to a command.
 *
 * @param in standard input
 * @param out results, and nothing else; must throw when the pipe behind it is closed
 * @param err messages and progress
 * @param showsProgress whether {@code err} is a terminal
 * @param printsToTerminal whether {@code out} is a terminal
 * @param isInteractive whether {@code in} and {@code err} are terminals, so that a person can be
 *     asked
 * @param environment the environment variables
 */
record ShellEnvironment(
    InputStream in,
    OutputStream out,
    PrintStream err,
    boolean showsProgress,
    boolean printsToTerminal,
    boolean isInteractive,
    Map<String, String> environment) {
  /** The name of {@link #in} in messages. */
  static final String INPUT = "the standard input";

  /**
   * Prints a message for the user, with escapes for the characters that a terminal would interpret.
   */
  void tell(String message) {
    err.println(KeyEscaping.forTerminal(message));
  }

  /** Returns the streams and the environment of this process. */
  @SuppressWarnings("SystemOut") // commands print to it
  static ShellEnvironment ofProcess() {
    // System.out would hide that a pipe is closed.
    var out = new FileOutputStream(FileDescriptor.out);
    return new ShellEnvironment(
        System.in,
        out,
        System.err,
        isTerminal(2),
        isTerminal(1),
        isTerminal(0) && isTerminal(2),
        System.getenv());
  }

  /**
   * Returns whether a file descriptor is a terminal. The JDK's own check is only the fallback,
   * because it cannot test a single descriptor.
   */
  @SuppressWarnings("SystemConsoleNull") // Since JDK 25 it is null again without a terminal.
  private static boolean isTerminal(int descriptor) {
    try {
      String device = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor)).toString();
      return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
    } catch (IOException _) { // not Linux
      Console console = System.console();
      return console != null && console.isTerminal();
    }
  }
}
