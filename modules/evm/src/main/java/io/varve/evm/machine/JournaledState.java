package io.varve.evm.machine;

import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Log;
import io.varve.evm.model.StateChanges;
import io.varve.evm.model.StateChanges.AccountChange;
import io.varve.evm.model.Word;
import io.varve.evm.precompile.Precompile;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state as a running transaction sees it: accounts, code, logs and the refund counter. */
final class JournaledState {
  /**
   * The maximum size of cached code. Without this limit, 60 million gas could load 560 MB of code.
   */
  private static final long MAX_CACHED_CODE_BYTES = 8 << 20;

  final Journal journal = new Journal();
  private final WorldState state;
  private final BlockContext block;
  private final Map<Address, Precompile> precompiles;
  private final Map<Address, MutableAccount> accounts = new HashMap<>();
  private final Map<Word, Code> codes = new HashMap<>();
  private final Map<Word, long[]> destinations = new HashMap<>();
  private final List<Log> logs = new ArrayList<>();
  private long readCodeBytes;
  private long refund;

  JournaledState(WorldState state, BlockContext block) {
    this.state = state;
    this.block = block;
    this.precompiles = block.precompiles();
  }

  MutableAccount account(Address address) {
    MutableAccount account = accounts.get(address);
    if (account == null) {
      boolean alwaysWarm = address.equals(block.coinbase()) || precompiles.containsKey(address);
      account = new MutableAccount(address, state, journal, alwaysWarm);
      accounts.put(address, account);
    }
    return account;
  }

  @Nullable Precompile precompile(Address address) {
    return precompiles.get(address);
  }

  Code code(MutableAccount account) {
    if (!account.get().hasCode()) {
      return Code.EMPTY;
    }
    Word hash = account.get().codeHash();
    Code code = codes.get(hash);
    if (code == null) {
      code = state.code(hash);
      readCodeBytes += code.bytes().length;
      if (readCodeBytes <= MAX_CACHED_CODE_BYTES) {
        codes.put(hash, code);
      }
    }
    return code;
  }

  /**
   * Returns the jump destinations of an account's code. The destinations are cached even if the
   * code is not, because only the first call to an account pays enough gas to cover the search for
   * them.
   */
  long[] destinations(Code code) {
    return destinations.computeIfAbsent(code.hash(), _ -> code.destinations());
  }

  void setCode(MutableAccount account, Code code) {
    codes.put(code.hash(), code);
    account.setCodeHash(code.hash());
  }

  /** Returns the account whose code runs when {@code account} is called (EIP-7702), or null. */
  @Nullable MutableAccount delegate(MutableAccount account) {
    Address target = block.fork().isAtLeast(Fork.PRAGUE) ? code(account).delegate() : null;
    return target == null ? null : account(target);
  }

  /** Tells whether the account has code other than a delegation. */
  boolean isContract(MutableAccount account) {
    return account.get().hasCode() && delegate(account) == null;
  }

  void log(Log log) {
    logs.add(log);
    journal.add(logs::removeLast);
  }

  List<Log> logs() {
    return List.copyOf(logs);
  }

  void addRefund(long gas) {
    if (gas != 0) {
      refund += gas;
      journal.add(() -> refund -= gas);
    }
  }

  long refund() {
    return refund;
  }

  /**
   * Returns the changes of the transaction. {@code tipped} means that the coinbase gets a tip, and
   * therefore does not count as empty.
   */
  StateChanges changes(boolean tipped) {
    Map<Address, AccountChange> changed = new HashMap<>();
    Map<Word, Data> newCodes = new HashMap<>();
    for (MutableAccount account : accounts.values()) {
      AccountChange change = account.change(tipped && account.address.equals(block.coinbase()));
      if (change != null) {
        changed.put(account.address, change);
        if (change.account() != null && account.hasNewCode()) {
          newCodes.put(account.get().codeHash(), Data.wrap(code(account).bytes()));
        }
      }
    }
    return new StateChanges(changed, newCodes);
  }
}
