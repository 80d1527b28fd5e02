/**
 * The parts of HTTP that all endpoints share: paths, query parameters, keys as text, entity tags,
 * content negotiation, common headers and status codes.
 */
@NullMarked
package io.varve.web.http;

import org.jspecify.annotations.NullMarked;
