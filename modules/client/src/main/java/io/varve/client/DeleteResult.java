package io.varve.client;

/**
 * The result of a delete.
 *
 * @param revision the revision that it created, or the one it read if the key did not exist
 * @param deleted whether the key existed
 */
public record DeleteResult(long revision, boolean deleted) {}
