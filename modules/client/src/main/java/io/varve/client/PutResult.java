package io.varve.client;

/**
 * The result of a put.
 *
 * @param revision the revision that it created
 * @param created whether the key did not exist before
 * @param storeId the id of the store
 */
public record PutResult(long revision, boolean created, String storeId) {
  /** The tag of the version that was written. */
  public String etag() {
    return EntityTag.of(storeId, revision);
  }
}
