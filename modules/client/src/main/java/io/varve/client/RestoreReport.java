package io.varve.client;

/**
 * The result of restoring a checkpoint or a backup.
 *
 * @param storeId the new id of the store
 * @param revision the revision whose state the store has now
 * @param json the server's whole response, with the members that have no component here
 */
public record RestoreReport(String storeId, long revision, String json) {}
