/**
 * The store in use, with the services on top of it: opened at the start, opened again after an
 * error, and replaced by a restore. {@link io.varve.session.StoreManager} is the entry point.
 */
@NullMarked
package io.varve.session;

import org.jspecify.annotations.NullMarked;
