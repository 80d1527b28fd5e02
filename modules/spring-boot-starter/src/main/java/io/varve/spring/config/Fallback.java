package io.varve.spring.config;

import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.history.CommitSummary;
import io.varve.client.history.KeyDifference;
import io.varve.client.report.VarveReport;
import io.varve.client.report.VarveReports;
import io.varve.spring.VarveStartupException;
import io.varve.spring.config.refresh.DefinitionCheck;
import io.varve.spring.config.refresh.Environments;
import io.varve.spring.config.refresh.InvalidConfigurationException;
import io.varve.spring.config.refresh.LogLevels;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/**
 * Decides whether a new instance starts on its fallback tags. It decides before any bean exists and
 * any condition is evaluated, so the whole application gets one state.
 */
record Fallback(EnvironmentLoader loader, StoredConfiguration stored, Log log) {
  /** Begins the reason of an instance that runs on its tags. */
  static final String ON_FALLBACK = "Runs on the fallback tag. ";

  /** Begins the reason of an instance that has passed the checks, and has then failed to start. */
  private static final String FAILED_START = "A start";

  /**
   * Begins that reason if the start has failed on a connection or a file, as it does in an outage.
   */
  private static final String FAILED_IO = FAILED_START + " that needed a connection or a file";

  /**
   * The state on which the application starts.
   *
   * @param rejection why that state is not the present, or null
   * @param differences the keys in which the present differs from the tags
   */
  record Choice(
      EnvironmentLoader.Loaded loaded,
      @Nullable String rejection,
      List<KeyDifference> differences) {
    /** Returns whether the application starts on a present that differs from the tags. */
    boolean isUntried() {
      return rejection == null && !differences.isEmpty();
    }

    /**
     * Returns whether the application's own code has refused the present at an earlier start. An
     * I/O failure does not count, because its cause may have been an outage.
     */
    boolean isRefusedByCode() {
      return rejection != null && rejection.startsWith(FAILED_START) && !followsIoFailure();
    }

    /**
     * Returns whether {@code newest} still has a change that may have made an earlier start fail on
     * a connection or a file.
     */
    boolean suspects(StoredConfiguration newest) {
      if (!followsIoFailure()) {
        return false;
      }
      Map<VarveKey, VarveEntry> now = new HashMap<>();
      newest.present().values().forEach(all -> all.forEach(entry -> now.put(entry.key(), entry)));
      return differences.stream().anyMatch(each -> isSame(each.after(), now.get(each.key())));
    }

    private boolean followsIoFailure() {
      return rejection != null && rejection.startsWith(FAILED_IO);
    }
  }

  /** Throws if the present cannot be loaded, and the tags cannot be used either. */
  Choice choose() {
    EnvironmentLoader.Loaded present;
    try {
      present = loader.load(LoadingPass.Purpose.START, stored);
    } catch (RuntimeException e) {
      EnvironmentLoader.Loaded tagged = e.getCause() instanceof VarveException ? null : loadTags();
      if (tagged == null) {
        throw e;
      }
      return fallBack(tagged, InvalidConfigurationException.ofLoading(e).reason());
    }
    EnvironmentLoader.Loaded tagged = present.pass().revision() == null ? null : loadTags();
    List<KeyDifference> differences = tagged == null ? List.of() : differences(tagged.pass());
    if (tagged == null || differences.isEmpty()) {
      return new Choice(present, null, List.of());
    }
    try {
      LogLevels unused = LogLevels.of(present.environment());
      new DefinitionCheck(loader.application())
          .checkAll(tagged.environment(), present.environment());
    } catch (InvalidConfigurationException e) {
      return fallBack(tagged, e.reason());
    }
    String ofPeer = changedSecret(tagged) == null ? rejectionOfPeer(present) : null;
    return new Choice(ofPeer == null ? present : tagged, ofPeer, differences);
  }

  private EnvironmentLoader.@Nullable Loaded loadTags() {
    try {
      return loader.load(LoadingPass.Purpose.FALLBACK, stored);
    } catch (RuntimeException e) {
      log.warn(
          "This application has no fallback. "
              + (e.getCause() instanceof VarveException unreadable
                  ? unreadable.problem()
                  : InvalidConfigurationException.ofLoading(e).reason()));
      return null;
    }
  }

  private Choice fallBack(EnvironmentLoader.Loaded tagged, String reason) {
    VarveKey secret = changedSecret(tagged);
    if (secret != null) {
      throw new VarveStartupException(
          "The configuration in Varve is rejected. %s The fallback tag is not used, because the secret in %s has changed since the tag. Correct the configuration."
              .formatted(reason, secret),
          null);
    }
    return new Choice(tagged, reason, differences(tagged.pass()));
  }

  private @Nullable VarveKey changedSecret(EnvironmentLoader.Loaded tagged) {
    List<VarveScan> secrets = stored.client().admin().caller().secrets();
    List<String> profiles = Environments.profilesOf(tagged.environment());
    List<String> prefixes =
        tagged.pass().imports().values().stream().flatMap(List::stream).toList();
    for (KeyDifference each : differences(tagged.pass())) {
      Predicate<VarveScan> hasKey =
          range -> range.intersection(VarveScan.key(each.key())).isPresent();
      if (secrets.stream().anyMatch(hasKey)
          || prefixes.stream()
              .filter(prefix -> hasKey.test(VarveScan.prefix(prefix)))
              .map(prefix -> new Ciphertexts(new EntryParser(prefix, profiles)))
              .anyMatch(ciphertexts -> ciphertexts.differ(each.before(), each.after()))) {
        return each.key();
      }
    }
    return null;
  }

  /** Returns the keys that differ between the fallback tags and the present. */
  private List<KeyDifference> differences(LoadingPass tagged) {
    Map<VarveKey, VarveEntry> then = new HashMap<>();
    Map<VarveKey, VarveEntry> now = new HashMap<>();
    for (Map.Entry<ImportLocation, List<String>> each : tagged.imports().entrySet()) {
      ImportLocation location = each.getKey();
      String tag = location.fallback();
      if (tag != null) {
        for (String prefix : each.getValue()) {
          boolean isOfProfile = !prefix.equals(location.prefix());
          stored
              .readTag(tag, prefix, isOfProfile)
              .entries()
              .forEach(old -> then.put(old.key(), old));
          stored.read(prefix, isOfProfile).forEach(entry -> now.put(entry.key(), entry));
        }
      }
    }
    return Stream.concat(then.keySet().stream(), now.keySet().stream())
        .distinct()
        .map(key -> new KeyDifference(key, then.get(key), now.get(key)))
        .filter(each -> !isSame(each.before(), each.after()))
        .toList();
  }

  /** Returns whether two states of a key have the same value, or are both absent. */
  private static boolean isSame(@Nullable VarveEntry one, @Nullable VarveEntry other) {
    if (one == null || other == null) {
      return one == null && other == null;
    }
    return Arrays.equals(one.value().bytes(), other.value().bytes());
  }

  /**
   * Code that throws is found only by running it. Returns why another instance has rejected the
   * present. An instance that has fallen back after an I/O failure does not count, because the
   * outage may be over.
   */
  private @Nullable String rejectionOfPeer(EnvironmentLoader.Loaded present) {
    try {
      return reportsOfPeers(present)
          .filter(report -> report.state() == VarveReport.State.REJECTED)
          .map(
              report ->
                  Objects.requireNonNullElse(report.reason(), "Another instance has rejected it."))
          .filter(reason -> !reason.startsWith(ON_FALLBACK + FAILED_IO))
          .map(reason -> reason.replace(ON_FALLBACK, ""))
          .findFirst()
          .orElse(null);
    } catch (VarveException e) {
      log.warn("Cannot read the reports of other instances. " + e.problem());
      return null;
    }
  }

  /** Returns what the instances with the same name and credentials say about the present. */
  private static Stream<VarveReport> reportsOfPeers(EnvironmentLoader.Loaded present) {
    VarveClient client = present.pass().stored().client();
    Set<String> prefixes = present.pass().followedPrefixes();
    String own = client.admin().caller().author();
    long changed =
        prefixes.stream()
            .flatMap(prefix -> client.log(VarveScan.prefix(prefix).pageSize(1)).limit(1))
            .mapToLong(CommitSummary::revision)
            .max()
            .orElse(0);
    return client.reports().list(VarveScan.prefix(prefixes.iterator().next())).reports().stream()
        .filter(each -> each.caller().equals(own))
        .map(VarveReports.Received::report)
        .filter(
            report ->
                report.revision() >= changed
                    && report.instance().startsWith(Reporter.applicationOf(present.environment()))
                    && prefixes.equals(Set.copyOf(report.prefixes())));
  }

  /**
   * Tells the writer that a start on the present has failed, and the next start, which then falls
   * back. An I/O failure is not held against a present on which another instance runs.
   */
  static void reportFailure(EnvironmentLoader.Loaded present, Throwable failure) {
    Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
    boolean isOfIo =
        root instanceof IOException
            || root instanceof SQLException
            || root instanceof TimeoutException;
    try (StoredConfiguration stored = present.pass().stored()) {
      if (isOfIo
          && reportsOfPeers(present).anyMatch(peer -> peer.state() == VarveReport.State.APPLIED)) {
        return;
      }
      var report =
          new VarveReport(
              Reporter.newInstanceName(present.environment()),
              List.copyOf(present.pass().followedPrefixes()),
              VarveReport.State.REJECTED,
              stored.revision(),
              null,
              InvalidConfigurationException.of(isOfIo ? FAILED_IO : FAILED_START, failure)
                  .reason());
      stored.client().reports().send(report);
    } catch (VarveException e) {
      LogFactory.getLog(LiveConfiguration.class)
          .warn("Cannot report the failed start. " + e.problem());
    }
  }
}
