package io.varve.model.history;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The retention settings, in which null stands for a setting that is not set. This record describes
 * both the settings of a node and the logged policy of a store. Immutable.
 *
 * @param keepVersions see {@link Retention}; for keys whose rule sets none
 * @param keepAge see {@link Retention}; for keys whose rule sets none
 * @param maxHistoryBytes the bound on the bytes of superseded versions
 * @param rules the rules for prefixes; the rule with the longest matching prefix applies to a key
 */
public record RetentionPolicy(
    @Nullable Integer keepVersions,
    @Nullable Duration keepAge,
    @Nullable Long maxHistoryBytes,
    @Nullable List<Rule> rules) {
  /** The retention of keys for which nothing is set. */
  public static final Retention DEFAULT_RETENTION = new Retention(10, Duration.ofDays(7));

  /** The policy in which nothing is set. */
  public static final RetentionPolicy DEFAULTS = new RetentionPolicy(null, null, null, null);

  /** The default of {@link #maxHistoryBytes}, unless the disk or the quota is small. */
  public static final long DEFAULT_MAX_HISTORY_BYTES = 10L << 30;

  /**
   * The minimum age of history that may be removed because of its size. Younger history is kept,
   * however large it is, until the store runs short of space.
   */
  public static final Duration MIN_AGE_BY_SIZE = Duration.ofMinutes(5);

  public static final int MAX_RULES = 100;

  /** The retention of the keys with a prefix. A setting that is null is taken from the policy. */
  public record Rule(Key prefix, @Nullable Integer keepVersions, @Nullable Duration keepAge) {
    /** Throws {@link IllegalArgumentException} as {@link Retention} does. */
    public Rule {
      var _ = retention(keepVersions, keepAge, DEFAULT_RETENTION);
      keepAge = keepAge == null ? null : keepAge.truncatedTo(ChronoUnit.MILLIS);
    }
  }

  /**
   * The retention that applies to a key.
   *
   * @param prefix the prefix of its rule, or null under the default rule
   * @param isAgeSet whether its keep-age was set, and is not the default
   */
  public record Applied(@Nullable Key prefix, Retention retention, boolean isAgeSet) {
    private boolean keepsAllOf(Applied other) {
      return retention.keepVersions() >= other.retention.keepVersions()
          && retention.keepAge().compareTo(other.retention.keepAge()) >= 0
          && (isAgeSet || !other.isAgeSet);
    }
  }

  /**
   * Throws {@link IllegalArgumentException} for a value that is out of range, too many rules, and
   * two rules with one prefix.
   */
  public RetentionPolicy {
    var _ = retention(keepVersions, keepAge, DEFAULT_RETENTION);
    keepAge = keepAge == null ? null : keepAge.truncatedTo(ChronoUnit.MILLIS);
    if (maxHistoryBytes != null && maxHistoryBytes < 1) {
      throw new IllegalArgumentException(
          "max-history-bytes must be 1 or more, not " + maxHistoryBytes + ".");
    }
    rules = rules == null ? null : sorted(rules);
  }

  private static List<Rule> sorted(List<Rule> rules) {
    if (rules.size() > MAX_RULES) {
      throw new IllegalArgumentException(
          ("There are %s retention rules, and at most %s are allowed. Combine several"
                  + " rules into a rule for their common prefix.")
              .formatted(rules.size(), MAX_RULES));
    }
    List<Rule> sorted = rules.stream().sorted(Comparator.comparing(Rule::prefix)).toList();
    for (int i = 1; i < sorted.size(); i++) {
      if (sorted.get(i).prefix.equals(sorted.get(i - 1).prefix)) {
        throw new IllegalArgumentException(
            "Two retention rules have the prefix \"%s\". Remove one of them."
                .formatted(sorted.get(i).prefix));
      }
    }
    return sorted;
  }

  /** Returns the policy that sets {@code retention} for all keys. */
  public static RetentionPolicy of(Retention retention) {
    return new RetentionPolicy(retention.keepVersions(), retention.keepAge(), null, null);
  }

  /**
   * Returns {@code earlier}, with each setting replaced if this policy sets it. The list of rules
   * counts as a single setting.
   */
  public RetentionPolicy over(RetentionPolicy earlier) {
    List<Rule> inForce = rules == null ? earlier.rules : rules;
    return new RetentionPolicy(
        keepVersions == null ? earlier.keepVersions : keepVersions,
        keepAge == null ? earlier.keepAge : keepAge,
        maxHistoryBytes == null ? earlier.maxHistoryBytes : maxHistoryBytes,
        inForce == null || inForce.isEmpty() ? null : inForce);
  }

  /** Whether this policy certainly keeps every version that {@code other} keeps. */
  public boolean keepsAllOf(RetentionPolicy other) {
    // A limit that is not set depends on the disk, and is at most the default.
    boolean hasRoom =
        maxHistoryBytes == null
            ? other.maxHistoryBytes == null
            : maxHistoryBytes
                >= Objects.requireNonNullElse(other.maxHistoryBytes, DEFAULT_MAX_HISTORY_BYTES);
    RangeMap<Applied> ofOther = other.byKey();
    return hasRoom
        && byKey().parts().stream()
            .allMatch(part -> ofOther.valuesIn(part.range()).allMatch(part.value()::keepsAllOf));
  }

  /** The retention of the keys that no rule matches. */
  public Retention defaultRetention() {
    return retention(keepVersions, keepAge, DEFAULT_RETENTION);
  }

  /** Computes the retention of each key. */
  public RangeMap<Applied> byKey() {
    Retention base = defaultRetention();
    RangeMap<Applied> byKey = RangeMap.of(new Applied(null, base, keepAge != null));
    for (Rule rule : Objects.requireNonNullElse(rules, List.<Rule>of())) { // shorter prefixes first
      Retention retention = retention(rule.keepVersions, rule.keepAge, base);
      Applied applied =
          new Applied(rule.prefix, retention, rule.keepAge != null || keepAge != null);
      byKey = byKey.update(KeyRange.prefix(rule.prefix), _ -> applied);
    }
    return byKey;
  }

  /**
   * Returns the keys that a requested prune affects. These are the keys with {@code prefix}, or all
   * keys if {@code prefix} is null, except for keys that have a rule with a longer prefix.
   */
  public KeyRanges keysPrunedFor(@Nullable Key prefix) {
    int length = prefix == null ? 0 : prefix.length();
    KeyRanges named =
        byKey().keysWhere(rule -> rule.prefix == null || rule.prefix.length() <= length);
    return prefix == null ? named : KeyRanges.of(named.within(KeyRange.prefix(prefix)));
  }

  private static Retention retention(
      @Nullable Integer keepVersions, @Nullable Duration keepAge, Retention otherwise) {
    return new Retention(
        Objects.requireNonNullElse(keepVersions, otherwise.keepVersions()),
        Objects.requireNonNullElse(keepAge, otherwise.keepAge()));
  }
}
