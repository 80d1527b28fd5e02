package io.varve.etcd.kv;

import io.varve.etcd.model.Caller;
import io.varve.etcd.model.KeyInterval;
import io.varve.etcd.store.Lease;
import io.varve.etcd.store.RowSnapshot;
import io.varve.model.Sha256;
import java.nio.charset.StandardCharsets;

/**
 * Decides which callers may use a lease. The owner of a lease may use it from any process. Another
 * caller may use the lease if that caller could do the same to the lease's keys directly. Each
 * {@code require} method throws {@code PERMISSION_DENIED}.
 */
final class LeaseAccess {
  private static final int OWNER_BYTES = 16;

  private LeaseAccess() {}

  /**
   * Returns the owner to store in the leases that {@code caller} grants. The owner is a digest,
   * because the id of a caller may have any length.
   */
  static String ownerOf(Caller caller) {
    return caller.id().isEmpty()
        ? ""
        : Sha256.of(caller.id().getBytes(StandardCharsets.UTF_8)).substring(0, 2 * OWNER_BYTES);
  }

  /**
   * Requires the permission to revoke a lease or to attach a key to it. The caller must be allowed
   * to write all keys of the lease, or must own the lease if the lease has no keys and has an
   * owner. The check passes if the lease does not exist.
   */
  static void requireControl(RowSnapshot snapshot, long id, Caller caller) {
    Lease lease = id == 0 || caller.mayWrite(KeyInterval.ALL) ? null : snapshot.lease(id);
    if (lease == null) {
      return;
    }
    boolean[] hasKeys = {false};
    snapshot.forEachKeyOfLease(
        id,
        key -> {
          caller.requireWrite(KeyInterval.single(key));
          hasKeys[0] = true;
          return true;
        });
    if (!hasKeys[0] && !lease.owner().isEmpty() && !lease.owner().equals(ownerOf(caller))) {
      caller.requireWrite(KeyInterval.ALL);
    }
  }

  /**
   * Returns whether the caller may see a lease, which requires that the caller owns the lease or
   * may read one of its keys.
   */
  static boolean isVisible(RowSnapshot snapshot, long id, String owner, Caller caller) {
    boolean[] isVisible = {
      owner.isEmpty() || caller.mayRead(KeyInterval.ALL) || owner.equals(ownerOf(caller))
    };
    if (!isVisible[0]) {
      snapshot.forEachKeyOfLease(
          id,
          key -> {
            isVisible[0] = caller.mayRead(KeyInterval.single(key));
            return !isVisible[0];
          });
    }
    return isVisible[0];
  }
}
