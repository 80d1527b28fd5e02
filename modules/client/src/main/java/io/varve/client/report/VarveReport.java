package io.varve.client.report;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a running instance of an application says about its configuration.
 *
 * @param instance a name of up to 128 characters, which no other instance with the same credentials
 *     has
 * @param prefixes the prefixes that the instance follows
 * @param revision the newest revision at which the instance has examined the prefixes
 * @param appliedRevision the revision on which the instance runs, or null if there is none
 * @param reason why, without any value or text of an exception, because every reader of a prefix
 *     sees it; cut to one line of 256 characters
 */
public record VarveReport(
    String instance,
    List<String> prefixes,
    State state,
    long revision,
    @Nullable Long appliedRevision,
    @Nullable String reason) {
  /** How often an instance must repeat its report. */
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  private static final int MAX_REASON_LENGTH = 256;

  public VarveReport {
    prefixes = List.copyOf(prefixes);
    if (reason != null) {
      reason =
          (reason.length() > MAX_REASON_LENGTH
                  ? reason.substring(0, MAX_REASON_LENGTH - 3) + "..."
                  : reason)
              .replaceAll("[\\p{Cc}\\p{Cf}\\p{Cs}]", " ");
    }
  }

  /** What the instance has done with the revision. */
  public enum State {
    /** The instance has what a new instance would have. */
    APPLIED,
    /** The instance keeps its last good configuration. */
    REJECTED,
    /** A part of the configuration takes effect only after a restart. */
    RESTART,
    /** The instance has shut down, so no writer needs to wait for it. */
    STOPPED
  }
}
