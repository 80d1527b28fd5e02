package io.varve.model.ownership;

import io.varve.model.AccessErrors;
import io.varve.model.Key;
import io.varve.model.MirroredRange;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A key prefix that only its owner may write, such as a mirror or a chain.
 *
 * @param owner identifies the owner among all kinds of owners; its commits carry this name
 * @param refusal creates the error for all other writers
 * @param revertRule how a revert writes these keys for their owner; null if a revert is refused too
 */
public record OwnedRange(
    String owner, Key prefix, Supplier<StoreException> refusal, @Nullable RevertRule revertRule) {
  /** The owner of the keys of the chain. */
  public static final String CHAIN = "chain";

  /** The owner of the keys of the etcd API. */
  public static final String ETCD = "etcd API";

  /** Returns the range of the chain, which refuses other writers with {@code RANGE_IS_RESERVED}. */
  public static OwnedRange ofChain(Key prefix) {
    return new OwnedRange(CHAIN, prefix, () -> AccessErrors.reserved(prefix), null);
  }

  /**
   * Returns the range of the etcd API, which refuses other writers with {@code RANGE_IS_RESERVED}.
   */
  public static OwnedRange ofEtcd(Key prefix) {
    return new OwnedRange(ETCD, prefix, () -> AccessErrors.reservedForEtcd(prefix), null);
  }

  /** Returns the range of a mirror, which refuses other writers with {@code RANGE_IS_MIRRORED}. */
  public static OwnedRange ofMirror(MirroredRange range) {
    return new OwnedRange(
        mirrorOwner(range.mirror()), range.prefix(), () -> refusalOf(range), null);
  }

  private static StoreException refusalOf(MirroredRange range) {
    return StoreErrors.error(
        ErrorCode.RANGE_IS_MIRRORED,
        ("Keys with the prefix %s are mirrored from another store by the mirror %s. Write them to"
                + " that store, or detach the mirror.")
            .formatted(range.prefix(), range.mirror()),
        Map.of("mirror", range.mirror()));
  }

  /** Returns a copy of this range that a revert may write, according to {@code rule}. */
  public OwnedRange revertedBy(RevertRule rule) {
    return new OwnedRange(owner, prefix, refusal, rule);
  }

  /** Returns the owner name of a mirror. */
  public static String mirrorOwner(String mirror) {
    return "mirror " + mirror;
  }

  /** Whether some keys of this range begin with {@code other}, and some do not. */
  public boolean isSplitBy(Key other) {
    return other.length() > prefix.length() && other.startsWith(prefix);
  }
}
