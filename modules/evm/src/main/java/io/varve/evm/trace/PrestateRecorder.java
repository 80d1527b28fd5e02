package io.varve.evm.trace;

import io.varve.evm.machine.Code;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A state that records the accounts and slots that a transaction reads, as the {@code
 * prestateTracer} of Ethereum's nodes does. Reads throw {@link TraceTooLargeException}. Not
 * thread-safe.
 */
public final class PrestateRecorder implements WorldState {
  private final WorldState state;
  private final TraceSizeLimit limit;
  private final SortedMap<Address, Prestate> accounts = new TreeMap<>();

  /**
   * An account before the transaction.
   *
   * @param account {@link Account#EMPTY} if it did not exist
   * @param slots the slots that were read or written
   */
  public record Prestate(Account account, Data code, SortedMap<Word, Word> slots) {}

  /** Creates a recorder for one execution on {@code state}. */
  public PrestateRecorder(WorldState state, TraceSizeLimit limit) {
    this.state = state;
    this.limit = limit;
  }

  /** Returns the accounts that were read so far. */
  public SortedMap<Address, Prestate> accounts() {
    return Collections.unmodifiableSortedMap(accounts);
  }

  /** Records an account, even if the transaction does not read it, and returns it. */
  public Prestate record(Address address) {
    return accounts.computeIfAbsent(
        address,
        _ -> {
          Account account = Objects.requireNonNullElse(state.account(address), Account.EMPTY);
          byte[] code = account.hasCode() ? state.code(account.codeHash()).bytes() : new byte[0];
          limit.spend(TraceSizeLimit.ENTRY_BYTES + code.length);
          return new Prestate(account, Data.wrap(code), new TreeMap<>());
        });
  }

  @Override
  public @Nullable Account account(Address address) {
    var _ = record(address);
    return state.account(address);
  }

  @Override
  public Word slot(Address address, Word key) {
    limit.spend(2L * Word.BYTES);
    Word value = state.slot(address, key);
    record(address).slots().put(key, value);
    return value;
  }

  @Override
  public Code code(Word hash) {
    return state.code(hash);
  }

  @Override
  public boolean hasStorage(Address address) {
    return state.hasStorage(address);
  }
}
