package io.varve.bench.measure;

import java.io.IOException;
import java.nio.file.Path;

/** Runs programs of the operating system. */
public final class Programs {

  private Programs() {}

  /** Returns the path of the {@code java} that runs this process. */
  public static String java() {
    return Path.of(System.getProperty("java.home"), "bin", "java").toString();
  }

  /** Runs a program to its end, and returns its output. Throws with its errors if it fails. */
  public static String run(String... command) throws IOException {
    Process process = new ProcessBuilder(command).start();
    String output = process.inputReader().readAllAsString().strip();
    String errors = process.errorReader().readAllAsString();
    if (process.onExit().join().exitValue() != 0) {
      throw new IOException(String.join(" ", command) + " has failed: " + errors);
    }
    return output;
  }
}
