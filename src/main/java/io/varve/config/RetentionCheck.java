package io.varve.config;

import io.varve.model.history.RetentionPolicy;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.MvccSettings;
import io.varve.store.StoreManager;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.diagnostics.FailureAnalyzedException;

/** Refuses to start if a retention rule would prune only a part of a chain's state. */
final class RetentionCheck {
  private RetentionCheck() {}

  /** Throws {@link FailureAnalyzedException} if a rule of {@code policy} splits {@code range}. */
  static void requireUnsplit(OwnedRange range, RetentionPolicy policy) {
    for (var rule : Objects.requireNonNullElse(policy.rules(), List.<RetentionPolicy.Rule>of())) {
      if (range.isSplitBy(rule.prefix())) {
        throw new FailureAnalyzedException(
            "The retention rule for %s covers only a part of %s, the keys of the %s."
                .formatted(rule.prefix(), range.prefix(), range.owner()),
            ("In varve.prune.rules, change the prefix of that rule to %s, or remove"
                    + " the rule. The store remembers its rules; --varve.prune.rules= removes"
                    + " all of them.")
                .formatted(range.prefix()));
      }
    }
  }

  /** Checks the rules of the settings together with those that the open store remembers. */
  static void requireUnsplit(OwnedRange range, MvccSettings settings, StoreManager stores) {
    requireUnsplit(
        range, settings.history().retention().over(stores.latest().store().retention().policy()));
  }
}
