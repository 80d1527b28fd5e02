/**
 * Describes the HTTP API in OpenAPI 3.1, which springdoc generates from the controllers. The
 * package adds annotations for facts that springdoc cannot derive, and completes the document.
 */
@NullMarked
package io.varve.web.openapi;

import org.jspecify.annotations.NullMarked;
