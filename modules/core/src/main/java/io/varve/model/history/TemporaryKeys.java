package io.varve.model.history;

import io.varve.model.KeyRanges;
import org.jspecify.annotations.Nullable;

/**
 * The keys that are meant to be short-lived although they have no expiry: the leases of the etcd
 * API, and the keys that are attached to them. Like a key with an expiry, such a key is pruned
 * entirely once its delete is older than keep-age, whatever keep-versions is.
 *
 * @param ranges the keys of which keep-versions retains nothing, deleted or not
 */
public record TemporaryKeys(KeyRanges ranges) {
  /** The media type of the values that the etcd API writes. */
  public static final String ETCD_MEDIA_TYPE = "application/x-etcd";

  /** The beginning of the media type parameter that names the lease of a key. */
  public static final String LEASE_PARAMETER = ";l=";

  public static final TemporaryKeys NONE = new TemporaryKeys(KeyRanges.NONE);

  /** Whether a value of this type is attached to a lease, here or in the source of a mirror. */
  public static boolean isLeased(@Nullable String contentType) {
    return contentType != null
        && contentType.startsWith(ETCD_MEDIA_TYPE + ";")
        && contentType.contains(LEASE_PARAMETER);
  }
}
