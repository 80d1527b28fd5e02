/** Identifies the retries of a write: its {@code Idempotency-Key} and its fingerprint. */
@NullMarked
package io.varve.web.idempotency;

import org.jspecify.annotations.NullMarked;
