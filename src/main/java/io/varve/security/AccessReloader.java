package io.varve.security;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.security.access.AccessChange;
import io.varve.security.access.AccessEntry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.config.ConfigDataException;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.context.SmartLifecycle;

/**
 * Applies the tokens, grants and secret prefixes that are added, changed or removed in the settings
 * while the service runs. While the settings have a mistake, only the changes that take access away
 * apply, and the error is logged once.
 */
public final class AccessReloader implements SmartLifecycle {
  private static final Logger log = LoggerFactory.getLogger(AccessReloader.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** Waits between two reloads. */
  @FunctionalInterface
  public interface Pause {
    /** Returns when the pause is over. */
    void await() throws InterruptedException;
  }

  /** The content of the configuration files. */
  public sealed interface Reading {
    /** Files that were parsed. {@code check} throws if they have a mistake outside these values. */
    record Parsed(AccessList.Settings settings, Runnable check) implements Reading {}

    /**
     * Files that cannot be parsed. {@code isGone} tells, for the name of an entry, whether a word
     * was taken out of their text. {@code limits} has the changed rights of a section's entry.
     */
    record Unparsable(
        RuntimeException failure,
        BiPredicate<String, String> isGone,
        BiFunction<String, String, EntryLimit> limits)
        implements Reading {}

    /** No caller is left, because a file that had callers is missing or empty. */
    record Missing() implements Reading {}
  }

  private final Supplier<Reading> files;
  private final AccessList known;
  private final InstantSource clock;
  private final @Nullable Pause pause;
  private final Consumer<AccessChange> audit;
  private final AtomicLong failures = new AtomicLong();

  /** The settings in force. Used by the reading thread. */
  private AccessList.Settings current;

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
   * @param audit receives the entries of the start, and each change
   * @param pause waits before each reload; null for no reloads
   */
  public AccessReloader(
      Supplier<Reading> files,
      AccessList known,
      AccessRules rules,
      Consumer<AccessChange> audit,
      @Nullable Pause pause) {
    this.files = files;
    this.known = known;
    this.clock = rules.clock();
    this.current = AccessList.Settings.of(rules.security());
    this.audit = audit;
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
    known
        .auditedEntries()
        .forEach(entry -> audit.accept(new AccessChange(AccessChange.Kind.LOADED, entry)));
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
    List<AccessEntry> before = known.auditedEntries();
    Reading found = null;
    try {
      found = files.get();
      reload(found);
      if (!lastError.isEmpty()) {
        log.info("Access: the token settings are valid again.");
        lastError = "";
      }
    } catch (RuntimeException e) {
      if (!Thread.currentThread().isInterrupted()) {
        boolean isRestricted = found != null && !(found instanceof Reading.Missing);
        fail(describe(e), isRestricted ? ", unless they were removed or limited" : "");
      }
    }
    AccessChange.between(before, known.auditedEntries()).forEach(audit);
  }

  private void reload(Reading found) {
    switch (found) {
      case Reading.Parsed(AccessList.Settings settings, Runnable check) -> reload(settings, check);
      case Reading.Unparsable broken -> {
        known.restrict(broken.isGone(), broken.limits());
        throw broken.failure();
      }
      case Reading.Missing _ ->
          throw new SecuritySettingsException(
              "The file with the tokens is missing or empty.",
              "No token or grant was revoked, because the file may be half written. To revoke all"
                  + " tokens, write varve.security.tokens: {} into the file.");
    }
  }

  private void reload(AccessList.Settings found, Runnable check) {
    try {
      check.run();
      if (isFailing() || !found.equals(current)) {
        apply(found);
      }
    } catch (RuntimeException e) {
      known.restrictTo(found);
      throw e;
    }
  }

  private void apply(AccessList.Settings found) {
    TokenTable table = known.replace(found);
    current = found;
    if (found.hasCallers()) {
      log.info("Access: reloaded the tokens; they are now {}.", table.description());
    } else {
      log.warn(AccessRules.NO_CALLERS);
    }
    table.warnOfExpired(clock.instant());
  }

  private void fail(String what, String exceptions) {
    failures.incrementAndGet();
    if (!what.equals(lastError)) {
      log.error(
          "Access: cannot reload the tokens; the previous ones stay in effect{}. {}",
          exceptions,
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
      case FailureAnalyzedException refusal ->
          refusal.analysis().getDescription() + " " + refusal.analysis().getAction();
      case ConfigDataException missing -> String.valueOf(missing.getMessage());
      default ->
          "The configuration files cannot be read ("
              + failure.getClass().getSimpleName()
              + "). Check their syntax.";
    };
  }
}
