package io.varve.evm.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs a main class of the tests in a new JVM, with the optimizing compiler and no coverage. */
final class PlainJvm {
  private PlainJvm() {}

  /** Returns the output, which it keeps in {@code directory}. Fails unless the exit code is 0. */
  static String run(Path directory, int heapMegabytes, Class<?> main, String argument)
      throws IOException, InterruptedException {
    Path output = directory.resolve("output.txt");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heapMegabytes + "m",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName(),
                argument)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor(1, TimeUnit.HOURS)).as("the process has ended").isTrue();
      String text = Files.readString(output);
      assertThat(process.exitValue()).withFailMessage("%s", text).isZero();
      return text;
    } finally {
      process.destroyForcibly();
    }
  }
}
