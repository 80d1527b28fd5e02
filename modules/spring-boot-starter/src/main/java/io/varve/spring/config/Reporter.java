package io.varve.spring.config;

import io.varve.client.VarveException;
import io.varve.client.report.VarveReport;
import io.varve.client.report.VarveReports;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Sends the report of this instance after each change, and again before it expires. It has its own
 * thread, so a slow refresh does not make the instance look dead.
 */
final class Reporter implements AutoCloseable {
  private static final Log log = LogFactory.getLog(LiveConfiguration.class);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_PART_LENGTH = 58;

  private final VarveReports reports;
  private final Supplier<VarveReport> status;
  private final Semaphore changes = new Semaphore(0);
  private final Thread thread = new Thread(this::run, "varve-reports");
  private volatile boolean isClosed;
  private String lastFailure = "";

  Reporter(VarveReports reports, Supplier<VarveReport> status) {
    this.reports = reports;
    this.status = status;
  }

  /** Returns how the names of an application's instances begin. */
  static String applicationOf(ConfigurableEnvironment environment) {
    return part(environment.getProperty("spring.application.name", "application")) + "@";
  }

  static String newInstanceName(ConfigurableEnvironment environment) {
    String host;
    try {
      host =
          System.getenv("HOSTNAME") != null
              ? System.getenv("HOSTNAME")
              : InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      host = "unknown";
    }
    return applicationOf(environment)
        + part(host)
        + "/"
        + UUID.randomUUID().toString().substring(0, 6);
  }

  private static String part(String text) {
    return text.substring(0, Math.min(text.length(), MAX_PART_LENGTH));
  }

  void start() {
    thread.setDaemon(true);
    thread.start();
  }

  void changed() {
    changes.release();
  }

  private void run() {
    try {
      while (!isClosed) {
        send(status.get());
        if (changes.tryAcquire(
            (lastFailure.isEmpty() ? VarveReport.INTERVAL : RETRY_PAUSE).toMillis(),
            TimeUnit.MILLISECONDS)) {
          changes.drainPermits();
        }
      }
      VarveReport last = status.get();
      send(
          new VarveReport(
              last.instance(),
              last.prefixes(),
              VarveReport.State.STOPPED,
              last.revision(),
              last.appliedRevision(),
              null));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(VarveReport report) {
    try {
      if (!report.prefixes().isEmpty()) {
        reports.send(report);
      }
      lastFailure = "";
    } catch (VarveException e) {
      if (!isClosed && !lastFailure.equals(e.code())) {
        log.warn(
            "Cannot report to Varve, and may miss changes of the configuration; retrying. "
                + e.problem());
      }
      lastFailure = e.code();
    }
  }

  /** Reports that the instance stops, so that no writer waits for it. */
  @Override
  public void close() {
    isClosed = true;
    changed();
    try {
      thread.join(STOP_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
