package io.varve.faults.powercut;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The counts and the verdict of a {@link PowerCutRun}. Not thread-safe. */
public final class PowerCutReport {
  private final Map<Count, Long> counts = new EnumMap<>(Count.class);
  private Duration oldestLoss = Duration.ZERO;
  private @Nullable String failure;

  enum Count {
    CUTS,
    CUTS_UNDER_LOAD,
    CUTS_IN_CHECKPOINTS,
    CUTS_IN_RESTORES,
    CUTS_IN_RECOVERIES,
    CUTS_IN_FIRST_STARTS,
    CUTS_THAT_LOST_DEVICE_WRITES,
    CANARIES,
    CANARIES_LOST,
    COMMITS_ACKNOWLEDGED,
    COMMITS_LOST_AS_PERMITTED,
    CHECKPOINTS_VERIFIED,
    RESTORES_COMPLETED,
    RESTORES_UNDONE;

    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  PowerCutReport() {}

  void add(Count count, long amount) {
    counts.merge(count, amount, Long::sum);
  }

  long get(Count count) {
    return counts.getOrDefault(count, 0L);
  }

  /** Notes how long before its cut a commit was acknowledged that was permitted to be lost. */
  void addLoss(Duration age) {
    oldestLoss = age.compareTo(oldestLoss) > 0 ? age : oldestLoss;
  }

  void fail(String reason) {
    failure = reason;
  }

  /** Returns whether every promise held, in cuts that did lose unsynced data. */
  public boolean isPass() {
    return failure == null && get(Count.CANARIES_LOST) > 0;
  }

  /** Returns the counts, one on a line, and the verdict. */
  public String toText() {
    StringBuilder text = new StringBuilder();
    for (Count count : Count.values()) {
      text.append(count.label()).append(": ").append(get(count)).append('\n');
    }
    text.append("oldest lost commit, ms before its cut: ").append(oldestLoss.toMillis());
    String reason = failure == null ? "No cut lost its canary, so none was real." : failure;
    return text.append(isPass() ? "\nPASS\n" : "\nFAIL: " + reason + "\n").toString();
  }
}
