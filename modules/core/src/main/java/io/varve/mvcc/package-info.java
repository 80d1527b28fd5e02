/**
 * Multi-version storage. {@link io.varve.mvcc.MvccStore} is the entry point: it wires the
 * sub-packages, and this package flushes, replays the commit log, and manages holds. Decides
 * neither isolation nor commit order; {@code txn} and {@code commit} do.
 *
 * <p>{@code schema} defines the rows, {@code read} reads them at a revision, {@code gc} prunes
 * them, and {@code recovery} examines the files at startup. None of them uses this package.
 */
@NullMarked
package io.varve.mvcc;

import org.jspecify.annotations.NullMarked;
