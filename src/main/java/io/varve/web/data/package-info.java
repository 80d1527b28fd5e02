/**
 * The endpoints that read and write keys: one controller per resource, which only translates
 * between HTTP and the store. The public types are the requests and responses that other endpoints
 * share.
 *
 * <p>Start at {@code KvController} for single keys, and at {@code TxnController} for transactions
 * in one request.
 */
@NullMarked
package io.varve.web.data;

import org.jspecify.annotations.NullMarked;
