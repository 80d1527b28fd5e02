package io.varve.client;

/**
 * A key on which transactions have recently conflicted.
 *
 * @param key the key
 * @param conflicts the number of conflicts, which may be too high if very many keys conflict
 * @param json the server's whole response, with the members that have no component here
 */
public record HotKey(VarveKey key, long conflicts, String json) {}
