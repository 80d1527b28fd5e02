package io.varve.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Writes one line for each test class into {@code target/test-times}, which {@code .ci/test-times}
 * collects. The line has processor time, because wall time depends on what runs beside the class.
 *
 * <p>A class is charged with all that happened since the previous class ended, which includes
 * conditions that build an image. JUnit finds this listener as a service. It is not thread-safe: a
 * JVM runs one class at a time.
 */
public final class TestTimesListener implements TestExecutionListener {
  private static final Path DIRECTORY = Path.of("target", "test-times");

  private final Set<String> tags = new HashSet<>();
  private Duration processorTimeAtStart = Duration.ZERO;
  private long startNanos;
  private int passedTests;
  private int failedTests;

  /** Creates a listener. */
  public TestTimesListener() {}

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    reset();
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    test.getTags().forEach(tag -> tags.add(tag.getName()));
    switch (result.getStatus()) {
      case SUCCESSFUL -> passedTests += test.isTest() ? 1 : 0;
      case FAILED -> failedTests++;
      case ABORTED -> {}
    }
    if (test.getSource().orElse(null) instanceof ClassSource source
        && source.getJavaClass().getEnclosingClass() == null) {
      write(source.getClassName());
      reset();
    }
  }

  private void reset() {
    processorTimeAtStart = ProcessorTime.used();
    startNanos = System.nanoTime();
    passedTests = 0;
    failedTests = 0;
    tags.clear();
  }

  private void write(String className) {
    String tier = System.getProperty("varve.tier", "");
    if (tier.isEmpty()) {
      tier = tags.contains("smoke") ? "smoke" : "default";
    }
    String line =
        String.format(
            Locale.ROOT,
            "%.1f,%.1f,%d,%d,%s,%s%n",
            ProcessorTime.used().minus(processorTimeAtStart).toMillis() / 1e3,
            (System.nanoTime() - startNanos) / 1e9,
            passedTests,
            failedTests,
            tier,
            className);
    try {
      // A class with a few tests of races runs twice, with different tests.
      String name = tier + (tags.contains("race") ? "-race-" : "-") + className;
      Files.writeString(Files.createDirectories(DIRECTORY).resolve(name), line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
