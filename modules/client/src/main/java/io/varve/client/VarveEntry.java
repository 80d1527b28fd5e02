package io.varve.client;

import io.varve.client.internal.EntityTag;

/**
 * A key and its value, as read from a store.
 *
 * @param key the key
 * @param value the value of the key
 * @param revision the revision that wrote the value; 0 if a transaction reads its own uncommitted
 *     write
 * @param storeId the id of the store from which the entry was read
 */
public record VarveEntry(VarveKey key, VarveValue value, long revision, String storeId) {
  /**
   * Returns the entity tag (ETag) that identifies this version of the entry. Pass the tag to {@link
   * VarveClient#replace} or {@link VarveClient#deleteIf} to write only if the key has not changed.
   */
  public String etag() {
    return EntityTag.of(storeId, revision);
  }

  /**
   * Returns the value as UTF-8 text.
   *
   * @throws IllegalStateException if the value is not valid UTF-8
   */
  public String text() {
    return value.text();
  }
}
