package io.varve.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Gives each {@code await()} without a limit of its own 90 s. A limit only ends a test that hangs,
 * and a busy machine can exceed Awaitility's 10 s. JUnit finds this listener as a service.
 */
public final class AwaitilityDefaults implements LauncherSessionListener {
  /** How long a test waits for something that must happen. */
  public static final Duration PATIENCE = Duration.ofSeconds(90);

  /** Creates a listener. */
  public AwaitilityDefaults() {}

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Awaitility.setDefaultTimeout(PATIENCE);
  }
}
