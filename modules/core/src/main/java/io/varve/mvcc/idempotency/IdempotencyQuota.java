package io.varve.mvcc.idempotency;

import io.varve.model.api.StoreException;
import io.varve.model.capacity.CallerShare;
import io.varve.model.capacity.IdempotencyAccount;
import io.varve.model.capacity.TableUsage;
import io.varve.mvcc.idempotency.IdempotencyTable.Total;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Decides which callers may add idempotency records, by their shares of the limits. Thread-safe.
 */
public final class IdempotencyQuota {
  private static final long LONGEST_RETRY_MS = 3_600_000;

  /** Roughly the size of the record with the outcome of a transaction. */
  private static final int OUTCOME_BYTES = 256;

  private final IdempotencyTable table;
  private final IdempotencyLimits limits;

  public IdempotencyQuota(IdempotencyTable table, IdempotencyLimits limits) {
    this.table = table;
    this.limits = limits;
  }

  /**
   * Returns whether {@code account} may add a record. For slots, only the number of records is
   * checked, not their bytes.
   */
  public boolean hasCapacity(IdempotencyAccount account) {
    return account.isOfSlots()
        ? hasRoom(account, Total::count, limits.maxSlots(), 0)
        : hasCapacityBeside(account, 0);
  }

  /** Throws {@code STORE_UNAVAILABLE} unless {@code account} may add a record. */
  public void requireCapacity(IdempotencyAccount account) {
    if (!hasCapacity(account)) {
      throw full(account);
    }
  }

  /**
   * Returns whether {@code account}, which is not of slots, may add a record although it will also
   * store the outcomes of {@code open} transactions.
   */
  public boolean hasCapacityBeside(IdempotencyAccount account, long open) {
    return hasRoom(account, Total::count, limits.maxCount(), open)
        && hasRoom(account, Total::bytes, limits.maxBytes(), open * OUTCOME_BYTES);
  }

  /** Throws {@code STORE_UNAVAILABLE} unless {@link #hasCapacityBeside} holds. */
  public void requireCapacityBeside(IdempotencyAccount account, long open) {
    if (!hasCapacityBeside(account, open)) {
      throw full(account);
    }
  }

  /**
   * Throws as {@link #requireCapacity} does, but leaves a quarter of the bytes to small idempotency
   * records.
   */
  public void requireCapacityForLarge(IdempotencyAccount account) {
    if (!hasBytesFor(account, limits.maxBytes() / 4)) {
      throw full(account);
    }
  }

  /**
   * Returns whether the commit of a transaction may add a slot. Commits may exceed the limit by a
   * quarter, so that clients with slots can begin transactions while new slots are refused.
   */
  public boolean hasSlotForCommit(IdempotencyAccount slots) {
    return hasRoom(slots, Total::count, limits.maxSlots() + Math.ceilDiv(limits.maxSlots(), 4), 0);
  }

  /** Returns whether {@code account} stays within its share if it adds {@code moreBytes}. */
  public boolean hasBytesFor(IdempotencyAccount account, long moreBytes) {
    return hasRoom(account, Total::bytes, limits.maxBytes() - moreBytes, 0);
  }

  private boolean hasRoom(
      IdempotencyAccount account, ToLongFunction<Total> measure, long limit, long promised) {
    return CallerShare.allows(
        account.isAnonymous(),
        measure.applyAsLong(table.used(account.isOfSlots())) + promised,
        limit,
        () -> measure.applyAsLong(table.usedBy(account)) + promised);
  }

  private StoreException full(IdempotencyAccount account) {
    Total used = table.used(account.isOfSlots());
    long retryAfterMs = Math.clamp(table.noteRefusal(), 1, LONGEST_RETRY_MS);
    return account.isOfSlots()
        ? IdempotencyErrors.tooManySlots(limits.maxSlots(), retryAfterMs)
        : IdempotencyErrors.tooManyIdempotencyRecords(used.count(), used.bytes(), retryAfterMs);
  }

  /** Returns how full the table is, by each of its limits. Does not read the disk. */
  public List<TableUsage> usage() {
    Total requests = table.used(false);
    Total slots = table.used(true);
    String maxCount = "varve.idempotency.max-count";
    String maxBytes = "varve.idempotency.max-bytes";
    return List.of(
        new TableUsage("idempotency_records", requests.count(), limits.maxCount(), maxCount),
        new TableUsage("idempotency_bytes", requests.bytes(), limits.maxBytes(), maxBytes),
        new TableUsage("client_slots", slots.count(), limits.maxSlots(), maxBytes),
        new TableUsage("client_slot_bytes", slots.bytes(), limits.maxBytes(), maxBytes));
  }
}
