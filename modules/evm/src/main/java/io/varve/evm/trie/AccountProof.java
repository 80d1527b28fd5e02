package io.varve.evm.trie;

import io.varve.evm.model.Account;
import io.varve.evm.model.Address;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import java.util.List;

/**
 * The proof of an account and some of its slots, or of their absence, as in EIP-1186.
 *
 * @param account {@link Account#EMPTY} if the account does not exist
 * @param nodes the RLP of the nodes from the state root toward the account
 */
public record AccountProof(
    Address address, Account account, Word storageRoot, List<Data> nodes, List<SlotProof> slots) {

  /**
   * The proof of one slot.
   *
   * @param nodes the RLP of the nodes from the storage root toward the slot
   */
  public record SlotProof(Word slot, Word value, List<Data> nodes) {}
}
