/**
 * The past of a store: versions of a key, changes since a revision, commits, holds, and retention.
 */
@NullMarked
package io.varve.model.history;

import org.jspecify.annotations.NullMarked;
