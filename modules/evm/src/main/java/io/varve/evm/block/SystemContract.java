package io.varve.evm.block;

import io.varve.evm.machine.BlockContext;
import io.varve.evm.machine.Evm;
import io.varve.evm.machine.WorldState;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Word;
import java.util.List;
import java.util.stream.Stream;

/** A contract that the protocol itself calls at the start of each block. */
public enum SystemContract {
  /** Stores the roots of beacon blocks by their time (EIP-4788). */
  BEACON_ROOTS(
      Fork.CANCUN,
      "0x000f3df6d732807ef1319fb7b8bb8522d0beac02",
      "3373fffffffffffffffffffffffffffffffffffffffe14604d57602036146024575f5ffd5b5f3580156049"
          + "5762001fff810690815414603c575f5ffd5b62001fff01545f5260205ff35b5f5ffd5b62001fff420642"
          + "81555f359062001fff015500"),

  /** Stores the hashes of the last 8,191 blocks (EIP-2935). */
  HISTORY_STORAGE(
      Fork.PRAGUE,
      "0x0000f90827f1c53a10cb7a02335b175320002935",
      "3373fffffffffffffffffffffffffffffffffffffffe14604657602036036042575f356001430381116042"
          + "57611fff81430311604257611fff9006545f5260205ff35b5f5ffd5b5f35611fff60014303065500");

  private final Fork since;
  private final String address;
  private final String code;

  SystemContract(Fork since, String address, String code) {
    this.since = since;
    this.address = address;
    this.code = code;
  }

  public Address address() {
    return Address.parse(address);
  }

  /** Returns the contracts of a fork, in the order of their calls. */
  public static List<SystemContract> of(Fork fork) {
    return Stream.of(values()).filter(contract -> fork.isAtLeast(contract.since)).toList();
  }

  /**
   * Returns the state with which the transactions of a block begin. Ethereum deployed the system
   * contracts with transactions. Here, the first block of a fork deploys them, because a chain may
   * advance to the fork at any time. The beacon root is zero because there is no beacon chain.
   */
  public static StateOverlay beginBlock(WorldState before, BlockContext block) {
    StateOverlay state = new StateOverlay(before);
    deployMissing(state, block.fork());
    call(state, block, Word.ZERO);
    return state;
  }

  /** Deploys each system contract of the fork whose account has no code yet. */
  public static void deployMissing(StateOverlay state, Fork fork) {
    for (SystemContract contract : of(fork)) {
      Address address = contract.address();
      if (!state.accountOrEmpty(address).hasCode()) {
        StateOverride.ofContract(Data.parse(contract.code)).applyTo(state, address);
      }
    }
  }

  /**
   * Makes the system calls at the start of every block except block 0. A failed call changes
   * nothing.
   */
  public static void call(StateOverlay state, BlockContext block, Word parentBeaconBlockRoot) {
    of(block.fork()).forEach(contract -> contract.callOnce(state, block, parentBeaconBlockRoot));
  }

  /**
   * Makes the system calls for a simulation, skipping any contract whose code was overridden. These
   * calls are not charged gas, so overridden code would escape the gas cap.
   */
  static void callUnlessOverridden(StateOverlay state, BlockContext block) {
    of(block.fork()).stream()
        .filter(
            contract ->
                state
                    .accountOrEmpty(contract.address())
                    .codeHash()
                    .equals(Word.keccak(Data.parse(contract.code).array())))
        .forEach(contract -> contract.callOnce(state, block, Word.ZERO));
  }

  private void callOnce(StateOverlay state, BlockContext block, Word parentBeaconBlockRoot) {
    Word input =
        switch (this) {
          case BEACON_ROOTS -> parentBeaconBlockRoot;
          case HISTORY_STORAGE -> block.blockHashes().apply(block.number() - 1);
        };
    state.apply(Evm.systemCall(state, block, address(), Data.wrap(input.toBytes())));
  }
}
