package io.varve.runtime;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Makes the process exit with status 0 after a clean stop. By default the JVM exits with 143 after
 * SIGTERM, whatever the shutdown hooks did, so a clean stop would look like a failed stop.
 */
public final class SigtermHandler implements SmartLifecycle {
  private static final Logger log = LoggerFactory.getLogger(SigtermHandler.class);

  private final ConfigurableApplicationContext context;
  private final IntConsumer exit;
  private final AtomicBoolean isAsked = new AtomicBoolean();
  private volatile boolean isRunning;

  private SigtermHandler(ConfigurableApplicationContext context, IntConsumer exit) {
    this.context = context;
    this.exit = exit;
  }

  /**
   * Handles SIGTERM as soon as all parts of the server exist. This happens before the first
   * response, so a client that gets a response can stop the server cleanly.
   *
   * @param exit ends the process with a status
   */
  public static void install(ConfigurableApplicationContext context, IntConsumer exit) {
    context.getBeanFactory().registerSingleton("termination", new SigtermHandler(context, exit));
  }

  /** Begins to stop the server as SIGTERM does. Does nothing if embedded in another program. */
  public static void requestShutdown(ConfigurableApplicationContext context) {
    context
        .getBeanProvider(SigtermHandler.class)
        .ifAvailable(
            handling ->
                Thread.ofPlatform()
                    .name("varve-termination")
                    .daemon(false)
                    .start(handling::terminate));
  }

  /** Starts first. */
  @Override
  public int getPhase() {
    return Integer.MIN_VALUE;
  }

  @Override
  public void start() {
    isRunning = true;
    onSigterm(this::terminate);
  }

  /** Stops the server, and exits with the highest status that any of its components reports. */
  private void terminate() {
    if (isAsked.compareAndSet(false, true)) {
      var parts = List.copyOf(context.getBeansOfType(ExitCodeGenerator.class).values());
      context.close();
      exit.accept(parts.stream().mapToInt(ExitCodeGenerator::getExitCode).max().orElse(0));
    }
  }

  @Override
  public void stop() {
    isRunning = false;
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  /**
   * Runs {@code stop} on SIGTERM, in place of the JVM's handler.
   *
   * <p>Uses reflection, since javac's warning about sun.misc.Signal cannot be suppressed. The
   * module jdk.unsupported exports that class until there is a replacement.
   */
  private static void onSigterm(Runnable stop) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object onSignal =
          Proxy.newProxyInstance(
              SigtermHandler.class.getClassLoader(),
              new Class<?>[] {handler},
              (_, method, _) -> {
                if (method.getName().equals("handle")) {
                  stop.run();
                }
                return null;
              });
      Object term = signal.getConstructor(String.class).newInstance("TERM");
      signal.getMethod("handle", signal, handler).invoke(null, term, onSignal);
    } catch (ReflectiveOperationException e) {
      log.warn(
          "Cannot install a handler for SIGTERM in this JVM: a clean stop will exit with status"
              + " 143.",
          e);
    }
  }
}
