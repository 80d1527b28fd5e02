package io.varve.client.admin;

/**
 * The result of a flush, which writes recent commits from memory to SST files.
 *
 * @param versions the number of versions written
 * @param bytes the size of the keys and values written, in bytes
 * @param lastRevision the newest revision that the SST files now contain
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record FlushReport(long versions, long bytes, long lastRevision, String json) {}
