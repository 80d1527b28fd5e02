package io.varve.client;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the attempts at one write have left open, and the slot that the write holds. It lasts as
 * long as its {@link Call}, so a write that is in doubt can be sent again later. For one thread at
 * a time.
 */
final class WriteAttempts {
  private final boolean isNumbered;
  private ClientIds.@Nullable Slot slot;
  private boolean hasBeenSent;
  private boolean mayBeDone;

  /** Creates the attempts at a write that is named by a slot, or else by an idempotency key. */
  WriteAttempts(boolean isNumbered) {
    this.isNumbered = isNumbered;
  }

  /** Returns the header that names the write, if it needs one, and takes a slot if it has none. */
  Headers headers(Supplier<ClientIds.Slot> slots) {
    if (!isNumbered) {
      return Headers.NONE;
    }
    slot = slot == null ? slots.get() : slot;
    return Headers.NONE.with("Varve-Call-Id", slot.callId());
  }

  /**
   * Notes a failed attempt, and returns whether the write must be sent again under a new number.
   * That is so only if the old number has certainly written nothing, and never will.
   *
   * @param tookNanos how long ago the attempt began
   */
  boolean failed(VarveException failure, long tookNanos) {
    if (isNumbered && slot == null) {
      return false; // there was no client id, so nothing was sent
    }
    boolean isUnknown = failure.failureKind() == FailureKind.UNKNOWN;
    if (slot != null && failure.code().equals(Problem.CLIENT_EXPIRED)) {
      slot.expire();
      // A write that was sent before may have been meant for the store that a restore has replaced.
      boolean isOlderThanTheStore =
          failure.problem().member("storeAgeMs") instanceof Number age
              && TimeUnit.MILLISECONDS.toNanos(age.longValue()) <= tookNanos;
      mayBeDone = hasBeenSent || isOlderThanTheStore || failure.problem().member("outcome") != null;
      slot = mayBeDone ? slot : null;
      return !mayBeDone;
    }
    if (failure.code().equals(Problem.CALL_FINISHED)) {
      mayBeDone = failure.problem().member("outcome") != null;
      if (!mayBeDone) {
        releaseSlot();
      }
      return !mayBeDone;
    }
    hasBeenSent |= isUnknown || failure.status() != 0;
    mayBeDone = (mayBeDone || isUnknown) && !failure.code().equals(Problem.TRANSACTION_CONFLICT);
    return false;
  }

  /** Whether an attempt may have succeeded, and no response has judged the write since. */
  boolean mayBeDone() {
    return mayBeDone;
  }

  /** Notes that the write has an outcome. If it is sent again, it is a new write. */
  void settle() {
    releaseSlot();
    hasBeenSent = false;
    mayBeDone = false;
  }

  private void releaseSlot() {
    if (slot != null) {
      slot.release();
      slot = null;
    }
  }
}
