package io.varve.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.config.ConfigDataException;
import org.springframework.context.SmartLifecycle;

/**
 * Applies tokens that are added, changed or removed in the settings while the service runs. While
 * the settings have a mistake, only the changes that take access away apply, and the error is
 * logged once.
 */
public final class TokenReloader implements SmartLifecycle {
  private static final Logger log = LoggerFactory.getLogger(TokenReloader.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** Waits between two reloads. */
  @FunctionalInterface
  public interface Pause {
    /** Returns when the pause is over. */
    void await() throws InterruptedException;
  }

  /**
   * The tokens in the files. {@code check} throws if the files have a mistake outside these values.
   */
  public record Reading(Map<String, TokenSettings> tokens, Runnable check) {}

  private final Supplier<Reading> files;
  private final TokenAuthenticator known;
  private final InstantSource clock;
  private final @Nullable Pause pause;
  private final long maxPrefixBytes;
  private final AtomicLong failures = new AtomicLong();

  /** The settings in force. Used by the reading thread. */
  private Map<String, TokenSettings> current;

  /** The error that was last logged; empty if there is none. Written by the reading thread. */
  private volatile String lastError = "";

  @GuardedBy("this")
  private @Nullable Thread reader;

  /**
   * Creates a reloader, which reads nothing until it is started.
   *
   * @param files reads the current tokens from the configuration files
   * @param known receives the new tokens
   * @param rules the rules with which the service has started
   * @param maxPrefixBytes the longest key prefix
   * @param pause waits before each reload; null for no reloads
   */
  public TokenReloader(
      Supplier<Reading> files,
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

  /** How often tokens could not be reloaded since the start. */
  public long failures() {
    return failures.get();
  }

  /** Whether the last reload of the tokens failed. */
  public boolean isFailing() {
    return !lastError.isEmpty();
  }

  /** Why the last reload has failed, or null. */
  public @Nullable String lastError() {
    String error = lastError;
    return error.isEmpty() ? null : error;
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
      if (!reader.join(STOP_TIMEOUT)) {
        log.warn("Access: the tokens are still being read; the service stops without waiting.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    reader = null;
  }

  private void run(Pause interval) {
    try {
      while (!Thread.currentThread().isInterrupted()) {
        interval.await();
        read();
      }
    } catch (InterruptedException _) {
      // The service stops.
    }
  }

  private void read() {
    try {
      reload(files.get());
      if (!lastError.isEmpty()) {
        log.info("Access: the token settings are valid again.");
        lastError = "";
      }
    } catch (RuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) {
        fail(describe(e));
      }
    }
  }

  private void reload(Reading found) {
    try {
      found.check.run();
      if (isFailing() || !found.tokens.equals(current)) {
        apply(found.tokens);
      }
    } catch (RuntimeException e) {
      if (!found.tokens.isEmpty()) { // else the file is probably missing or half written
        known.replace(
            known.tokens().stream().flatMap(token -> restrict(token, found.tokens)).toList());
      }
      throw e;
    }
  }

  /**
   * Returns what remains of a token. A mistake must neither keep a caller in, nor let a caller in.
   */
  private Stream<HashedToken> restrict(HashedToken token, Map<String, TokenSettings> found) {
    String name = token.owner().name();
    TokenSettings written = found.get(name);
    try {
      return written == null
          ? Stream.empty()
          : written.toHashedTokens(name, maxPrefixBytes).stream()
              .filter(now -> Arrays.equals(now.sha256(), token.sha256()))
              .map(token::limitedTo);
    } catch (SecuritySettingsException _) {
      return written != null && written.omits(token.sha256()) ? Stream.empty() : Stream.of(token);
    }
  }

  private void apply(Map<String, TokenSettings> found) {
    TokenTable table = TokenTable.of(found, maxPrefixBytes);
    if (table.isEmpty()) {
      throw new SecuritySettingsException(
          "The settings have no token.", "Keep at least one, or all requests would be refused.");
    }
    known.replace(table.all());
    current = Map.copyOf(found);
    log.info("Access: reloaded the tokens; they are now {}.", table.describe());
    List<String> expired = table.expired(clock.instant());
    if (!expired.isEmpty()) {
      log.warn(
          "Access: the tokens {} have expired and are rejected. Rotate or remove them.", expired);
    }
  }

  private void fail(String what) {
    failures.incrementAndGet();
    if (!what.equals(lastError)) {
      log.error(
          "Access: cannot reload the tokens; the previous ones stay in effect, unless they were"
              + " removed or limited. {}",
          what);
      lastError = what;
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
      default ->
          "The configuration files cannot be read ("
              + failure.getClass().getSimpleName()
              + "). Check their syntax.";
    };
  }
}
