package io.varve.testing;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.slf4j.LoggerFactory;

/** Collects what Varve's classes log, until it is closed. Thread-safe. */
public final class LogLines extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final Logger logger;
  private final List<String> lines = new CopyOnWriteArrayList<>();

  /** Starts to collect from the package of {@code member}, and from its subpackages. */
  public LogLines(Class<?> member) {
    logger = (Logger) LoggerFactory.getLogger(member.getPackageName());
    start();
    logger.addAppender(this);
  }

  @Override
  protected void append(ILoggingEvent event) {
    IThrowableProxy cause = event.getThrowableProxy();
    String suffix = cause == null ? "" : " " + cause.getClassName() + ": " + cause.getMessage();
    lines.add(event.getLevel() + " " + event.getFormattedMessage() + suffix);
  }

  /** Returns all lines, each with its level, its message and its exception. */
  public String text() {
    return String.join("\n", lines);
  }

  /** Returns how many lines contain {@code text}. */
  public long count(String text) {
    return lines.stream().filter(line -> line.contains(text)).count();
  }

  /** Waits until a line contains {@code text}. */
  public void await(String text) {
    Awaitility.await(text).until(() -> count(text) > 0);
  }

  @Override
  public void close() {
    logger.detachAppender(this);
  }
}
