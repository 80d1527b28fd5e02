package io.varve.faults.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs programs of the operating system and the JDK. */
public final class Subprocesses {
  private Subprocesses() {}

  /** Returns the path of a program of the JDK that runs this process. */
  public static String ofJdk(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  /** Runs a program to its end; throws with its output if it fails. */
  public static void run(Object... command) throws IOException {
    var _ = pipe("", command);
  }

  /** Like {@link #run}, with text for the standard input; returns what the program printed. */
  public static String pipe(String input, Object... command) throws IOException {
    List<String> words = Stream.of(command).map(Object::toString).toList();
    Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
    try (OutputStream stdin = process.getOutputStream()) {
      stdin.write(input.getBytes(UTF_8));
    }
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    int status = process.onExit().join().exitValue();
    if (status != 0) {
      throw new IOException(
          "`%s` ended with status %s: %s".formatted(String.join(" ", words), status, output));
    }
    return output;
  }
}
