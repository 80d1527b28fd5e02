package io.varve.client;

import io.varve.client.internal.EntityTag;

/**
 * The result of writing a key.
 *
 * @param revision the revision that the write created
 * @param created true if the key did not exist before the write
 * @param storeId the id of the store
 */
public record PutResult(long revision, boolean created, String storeId) {
  /**
   * Returns the entity tag (ETag) of the version that was written, for use in a later conditional
   * write.
   */
  public String etag() {
    return EntityTag.of(storeId, revision);
  }
}
