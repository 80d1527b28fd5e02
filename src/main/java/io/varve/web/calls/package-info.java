/**
 * Shared requests: one HTTP request that carries several calls of the API. See
 * docs/internals/clients.md, and docs/reference/client-protocol.md for the bytes.
 */
@NullMarked
package io.varve.web.calls;

import org.jspecify.annotations.NullMarked;
