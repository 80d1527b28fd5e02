package io.varve.client;

/**
 * The result of deleting a key.
 *
 * @param revision the revision that the delete created or, if the key did not exist, the revision
 *     at which the server looked for the key
 * @param deleted whether the key existed
 */
public record DeleteResult(long revision, boolean deleted) {}
