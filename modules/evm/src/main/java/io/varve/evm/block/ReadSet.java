package io.varve.evm.block;

import io.varve.evm.machine.Code;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Word;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Records the values that one transaction reads from an overlay. Used by one thread at a time. */
final class ReadSet implements WorldState {
  private final StateOverlay state;

  /**
   * For each read, a check of whether the read would return the same value now. An unchanged key is
   * not read again.
   */
  private final List<BooleanSupplier> reads = new ArrayList<>();

  ReadSet(StateOverlay state) {
    this.state = state;
  }

  @Override
  public @Nullable Account account(Address address) {
    Account read = state.account(address);
    reads.add(() -> !state.isChanged(address) || Objects.equals(read, state.account(address)));
    return read;
  }

  @Override
  public Word slot(Address address, Word slot) {
    Word read = state.slot(address, slot);
    reads.add(
        () -> read.equals(Objects.requireNonNullElse(state.changedSlot(address, slot), read)));
    return read;
  }

  @Override
  public Code code(Word hash) {
    return state.code(hash); // the code of a hash never changes
  }

  @Override
  public boolean hasStorage(Address address) {
    boolean read = state.hasStorage(address);
    reads.add(() -> !state.isChanged(address) || read == state.hasStorage(address));
    return read;
  }

  /**
   * Whether the overlay still has every value that was read. Only the thread that changes the
   * overlay may call this method.
   */
  boolean isCurrent() {
    for (BooleanSupplier read : reads) {
      if (!read.getAsBoolean()) {
        return false;
      }
    }
    return true;
  }
}
