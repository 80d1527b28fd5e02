/**
 * Authenticates the caller of a request, enforces the rights that each endpoint requires, and
 * writes the audit log.
 */
@NullMarked
package io.varve.web.auth;

import org.jspecify.annotations.NullMarked;
