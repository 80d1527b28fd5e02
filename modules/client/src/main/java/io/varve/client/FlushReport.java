package io.varve.client;

/**
 * The result of a flush.
 *
 * @param versions the number of versions written
 * @param bytes the size of the keys and values written
 * @param lastRevision the newest revision in the SST files
 * @param json the server's whole response, with the members that have no component here
 */
public record FlushReport(long versions, long bytes, long lastRevision, String json) {}
