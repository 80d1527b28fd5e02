/**
 * Multi-version storage. {@link io.varve.mvcc.MvccStore} is the entry point: it wires the
 * sub-packages, and this package flushes, replays the commit log, and manages holds. Isolation is
 * decided in the package {@code txn}, and the commit order in the package {@code commit}.
 *
 * <p>{@code schema} defines the rows, {@code read} reads them at a revision, {@code gc} prunes
 * them, and {@code recovery} examines the files at startup. None of these sub-packages uses this
 * package.
 */
@NullMarked
package io.varve.mvcc;

import org.jspecify.annotations.NullMarked;
