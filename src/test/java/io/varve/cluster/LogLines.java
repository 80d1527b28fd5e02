package io.varve.cluster;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.slf4j.LoggerFactory;

/** Collects what the classes of this package log, until it is closed. Thread-safe. */
final class LogLines extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private static final Logger LOGGER =
      (Logger) LoggerFactory.getLogger(LogLines.class.getPackageName());

  private final List<String> lines = new CopyOnWriteArrayList<>();

  LogLines() {
    start();
    LOGGER.addAppender(this);
  }

  @Override
  protected void append(ILoggingEvent event) {
    lines.add(event.getFormattedMessage());
  }

  long count(String text) {
    return lines.stream().filter(line -> line.contains(text)).count();
  }

  void await(String text) {
    Awaitility.await(text).atMost(TestCluster.TIMEOUT).until(() -> count(text) > 0);
  }

  @Override
  public void close() {
    LOGGER.detachAppender(this);
  }
}
