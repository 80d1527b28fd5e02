package io.varve.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * A running program whose output is collected. Its standard input stays open until it is awaited.
 */
final class Command implements AutoCloseable {
  private final String line;
  private final Process process;
  private final Output output;
  private final Output errors;

  private Command(String line, Process process) {
    this.line = line;
    this.process = process;
    this.output = new Output(process.getInputStream());
    this.errors = new Output(process.getErrorStream());
  }

  static Command start(String... command) {
    try {
      return new Command(command[command.length - 1], new ProcessBuilder(command).start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the standard output so far. */
  String output() {
    return output.text();
  }

  /** Returns the standard error so far. */
  String errors() {
    return errors.text();
  }

  /** Waits for the end, demands success, and returns the standard output. */
  String finish(Duration patience) {
    assertThat(awaitStatus(patience)).as("%s%n%s%n%s", line, errors(), output()).isZero();
    return output();
  }

  /** Waits for the end, and returns whether the program succeeded. */
  boolean succeeds() {
    return awaitStatus(Kubernetes.PATIENCE) == 0;
  }

  private int awaitStatus(Duration patience) {
    try {
      process.getOutputStream().close();
      assertThat(process.waitFor(patience))
          .as("ends within %s: %s%n%s%n%s", patience, line, errors(), output())
          .isTrue();
      output.reader.join(patience);
      errors.reader.join(patience);
      return process.exitValue();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Interrupted while waiting for: " + line, e);
    } finally {
      close();
    }
  }

  /** Ends the program and its children. */
  @Override
  public void close() {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroy();
    children.forEach(ProcessHandle::destroy);
  }

  private static final class Output {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final Thread reader;

    Output(InputStream stream) {
      reader = Thread.ofPlatform().daemon().start(() -> copy(stream, bytes));
    }

    private static void copy(InputStream from, ByteArrayOutputStream to) {
      try (from) {
        from.transferTo(to);
      } catch (IOException _) {
        // Ending the program closes the stream.
      }
    }

    String text() {
      return bytes.toString(StandardCharsets.UTF_8).strip();
    }
  }
}
