package io.varve.evm.model;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a transaction or a block makes to the state. The maps are not copied, and must
 * not change.
 *
 * @param codes new code, by its hash
 */
public record StateChanges(Map<Address, AccountChange> accounts, Map<Word, Data> codes) {
  /**
   * The changes of one account.
   *
   * @param account the account afterwards, or null if it is deleted
   * @param storageCleared whether all slots of the account are deleted before {@code slots} are
   *     written
   * @param slots the new values; zero deletes a slot
   */
  public record AccountChange(
      @Nullable Account account, boolean storageCleared, Map<Word, Word> slots) {}
}
