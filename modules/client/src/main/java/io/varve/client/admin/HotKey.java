package io.varve.client.admin;

import io.varve.client.VarveKey;

/**
 * A key on which transactions have recently conflicted.
 *
 * @param key the key
 * @param conflicts the number of conflicts on the key; the server may overestimate this number if
 *     very many different keys have conflicts
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record HotKey(VarveKey key, long conflicts, String json) {}
