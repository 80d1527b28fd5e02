package io.varve.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.config.ConfigDataException;
import org.springframework.context.SmartLifecycle;

/**
 * Applies tokens that are added, changed or removed in the settings while the service runs.
 * Settings with a mistake change nothing: the known tokens stay, and the mistake is logged once.
 */
public final class TokenReloader implements SmartLifecycle {
  private static final Logger log = LoggerFactory.getLogger(TokenReloader.class);
  private static final Duration LONGEST_STOP = Duration.ofSeconds(5);

  /** Waits between two readings. */
  @FunctionalInterface
  public interface Pause {
    /** Returns when the pause is over. */
    void await() throws InterruptedException;
  }

  private final Supplier<Map<String, TokenSettings>> files;
  private final TokenAuthenticator known;
  private final InstantSource clock;
  private final @Nullable Pause pause;
  private final long maxPrefixBytes;
  private final AtomicLong failures = new AtomicLong();

  /** The settings in force. Used by the reading thread. */
  private Map<String, TokenSettings> current;

  /** The mistake that was last logged; empty if there is none. Written by the reading thread. */
  private volatile String mistake = "";

  @GuardedBy("this")
  private @Nullable Thread reader;

  /**
   * Creates a reload, which reads nothing until it is started.
   *
   * @param files reads the tokens that the settings have now
   * @param known receives the new tokens
   * @param rules the rules with which the service has started
   * @param maxPrefixBytes the longest key prefix
   * @param pause before each reading; null for no reading at all
   */
  public TokenReloader(
      Supplier<Map<String, TokenSettings>> files,
      TokenAuthenticator known,
      AccessRules rules,
      long maxPrefixBytes,
      @Nullable Pause pause) {
    this.files = files;
    this.known = known;
    this.clock = rules.clock();
    this.current = rules.security().tokens();
    this.maxPrefixBytes = maxPrefixBytes;
    this.pause = pause;
  }

  /** How often tokens could not be read again since the start. */
  public long failures() {
    return failures.get();
  }

  /** Whether the last reading of the tokens failed. */
  public boolean isFailing() {
    return !mistake.isEmpty();
  }

  @Override
  public synchronized void start() {
    if (pause != null && reader == null) {
      reader = Thread.ofVirtual().name("varve-token-reload").start(() -> run(pause));
    }
  }

  @Override
  public synchronized boolean isRunning() {
    return reader != null;
  }

  @Override
  public synchronized void stop() {
    if (reader == null) {
      return;
    }
    reader.interrupt();
    try {
      if (!reader.join(LONGEST_STOP)) {
        log.warn("Access: the tokens are still being read; the service stops without waiting.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    reader = null;
  }

  private void run(Pause between) {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        between.await();
        read();
      }
    } catch (InterruptedException _) {
      // The service stops.
    }
  }

  private void read() {
    try {
      Map<String, TokenSettings> found = files.get();
      if (!found.equals(current)) {
        take(found);
      }
      if (!mistake.isEmpty()) {
        log.info("Access: the settings of tokens are right again.");
        mistake = "";
      }
    } catch (RuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) {
        fail(describe(e));
      }
    }
  }

  private void take(Map<String, TokenSettings> found) {
    TokenTable table = TokenTable.of(found, maxPrefixBytes);
    if (table.isEmpty()) {
      throw new SecuritySettingsException(
          "No token is left.", "Keep one, or all requests are refused.");
    }
    known.replace(table.all());
    current = Map.copyOf(found);
    log.info("Access: the tokens have changed; known are {}.", table.describe());
    List<String> expired = table.expired(clock.instant());
    if (!expired.isEmpty()) {
      log.warn("Access: of these tokens, {} have expired and open nothing.", expired);
    }
  }

  private void fail(String what) {
    failures.incrementAndGet();
    if (!what.equals(mistake)) {
      log.error("Access: the tokens stay as they were, since their settings are wrong. {}", what);
      mistake = what;
    }
  }

  /**
   * Describes a failure without the text of the settings. The message of a parser quotes the line
   * that it does not understand, which may hold a token.
   */
  private static String describe(RuntimeException failure) {
    return switch (failure) {
      case SecuritySettingsException refusal -> refusal.getMessage() + " " + refusal.action();
      case ConfigDataException missing -> String.valueOf(missing.getMessage());
      default -> "They cannot be read (" + failure.getClass().getSimpleName() + ").";
    };
  }
}
