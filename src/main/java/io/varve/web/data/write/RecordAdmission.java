package io.varve.web.data.write;

import io.varve.model.IdempotencyRecord;
import io.varve.model.capacity.IdempotencyAccount;
import io.varve.mvcc.idempotency.CommittedIdempotencyRecord;
import io.varve.mvcc.idempotency.IdempotencyQuota;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether one write may store idempotency records, and which account they are charged to.
 * Only new work is refused. The commit of an open transaction and a call in a slot that already has
 * a record are always admitted.
 */
final class RecordAdmission {
  /** A slot always stores a response up to this size. The number of slots limits the total. */
  private static final int SHORT_BODY_BYTES = 256;

  private final IdempotencyQuota quota;
  private final IdempotencyAccount account;
  private final boolean isSlot;

  /** Whether the write is a commit that adds a record although its account is full. */
  private final boolean isOverLimit;

  private final boolean isCommit;

  private RecordAdmission(
      IdempotencyQuota quota,
      IdempotencyAccount account,
      boolean isSlot,
      boolean isCommit,
      boolean isNew) {
    if (isNew && !isCommit) {
      quota.requireCapacity(account);
    }
    this.quota = quota;
    this.account = account;
    this.isSlot = isSlot;
    this.isCommit = isCommit;
    this.isOverLimit = isNew && isCommit && !quota.hasCapacity(account);
  }

  /** Admits a write with a new idempotency key, or throws {@code STORE_UNAVAILABLE}. */
  static RecordAdmission ofKey(IdempotencyQuota quota, String callerId, boolean isCommit) {
    var account = IdempotencyAccount.ofRequests(callerId);
    return new RecordAdmission(quota, account, false, isCommit, true);
  }

  /**
   * Admits a new call of a slot, or throws {@code STORE_UNAVAILABLE}.
   *
   * @param latest the record of the slot, or null
   */
  static RecordAdmission ofSlot(
      IdempotencyQuota quota,
      String callerId,
      @Nullable CommittedIdempotencyRecord latest,
      boolean isCommit) {
    IdempotencyAccount account =
        latest == null
            ? IdempotencyAccount.ofSlots(callerId)
            : IdempotencyAccount.of(latest.record());
    if (latest == null && isCommit && !quota.hasSlotForCommit(account)) {
      // This account bounds the transactions that did not announce a commit in a slot.
      account = IdempotencyAccount.ofRequests(callerId);
    }
    return new RecordAdmission(quota, account, true, isCommit, latest == null);
  }

  /** Whether the account is full, so that records that no write depends on are omitted. */
  boolean isOverLimit() {
    return isOverLimit;
  }

  /** Throws {@code STORE_UNAVAILABLE} if the record of a refusal would exceed the limit. */
  void requireCapacityForRefusal() {
    if (isOverLimit) {
      quota.requireCapacity(account);
    }
  }

  /**
   * Returns whether a response body is stored. Without its body, a record still keeps the write
   * from running again. Throws {@code STORE_UNAVAILABLE} if a write with a key has to be refused.
   */
  boolean admitsBody(int bytes) {
    if (isSlot) {
      return bytes <= SHORT_BODY_BYTES || quota.hasBytesFor(account, bytes);
    }
    if (!isCommit && bytes > StoredResponse.MAX_BODY_BYTES) {
      quota.requireCapacityForLarge(account);
    }
    return true;
  }

  List<IdempotencyRecord> charge(List<IdempotencyRecord> records) {
    List<IdempotencyRecord> charged = new ArrayList<>(records);
    charged.replaceAll(account::charge);
    return charged;
  }
}
