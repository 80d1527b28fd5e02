package io.varve.security;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy;
import ch.qos.logback.core.util.FileSize;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The output of the audit log: a separate appender that receives no other lines. Each line is
 * handed to the operating system before the request continues.
 */
public final class AuditLogFile implements AutoCloseable {
  private static final String LOGGER = "varve.audit";

  private static final int MAX_DAYS = 3_650;

  private final Logger logger;
  private final OutputStreamAppender<ILoggingEvent> appender;

  private AuditLogFile(Logger logger, OutputStreamAppender<ILoggingEvent> appender) {
    this.logger = logger;
    this.appender = appender;
  }

  /**
   * Opens the audit log in {@code file}, or on the standard output if that is null. Throws {@link
   * SecuritySettingsException} if it cannot be written.
   */
  public static AuditLogFile open(@Nullable Path file, long maxFileBytes, long maxTotalBytes) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    OutputStreamAppender<ILoggingEvent> appender =
        file == null
            ? new ConsoleAppender<>()
            : rolling(context, file, maxFileBytes, maxTotalBytes);
    appender.setContext(context);
    appender.setName(LOGGER);
    appender.setEncoder(lines(context));
    appender.start();
    if (!appender.isStarted()) {
      throw new SecuritySettingsException(
          "The audit log cannot be written to " + file + ".",
          "Set varve.audit.file to a file in a directory that the service may write"
              + " to, or remove the setting to write the audit log to standard output.");
    }
    Logger logger = context.getLogger(LOGGER);
    logger.setAdditive(false);
    logger.setLevel(Level.INFO); // whatever the level of the other logs
    logger.addAppender(appender);
    return new AuditLogFile(logger, appender);
  }

  private static RollingFileAppender<ILoggingEvent> rolling(
      LoggerContext context, Path file, long maxFileBytes, long maxTotalBytes) {
    RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
    appender.setFile(file.toString());
    SizeAndTimeBasedRollingPolicy<ILoggingEvent> policy = new SizeAndTimeBasedRollingPolicy<>();
    policy.setContext(context);
    policy.setParent(appender);
    policy.setFileNamePattern(file + ".%d{yyyy-MM-dd,UTC}.%i.gz");
    policy.setMaxFileSize(new FileSize(maxFileBytes));
    policy.setTotalSizeCap(new FileSize(maxTotalBytes));
    // In days. The size is the limit; but Logback looks for a file of each day at every change.
    policy.setMaxHistory(MAX_DAYS);
    policy.start();
    appender.setRollingPolicy(policy);
    return appender;
  }

  private static PatternLayoutEncoder lines(LoggerContext context) {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.setPattern("%msg%n");
    encoder.start();
    return encoder;
  }

  @Override
  public void close() {
    logger.detachAppender(appender);
    appender.stop();
  }
}
