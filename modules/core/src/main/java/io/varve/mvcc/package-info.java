/**
 * Multi-version storage. {@link io.varve.mvcc.MvccStore} is the entry point: it wires the
 * sub-packages, replays the commit log, and runs maintenance. Isolation is decided in the package
 * {@code txn}, and the commit order in the package {@code commit}.
 *
 * <p>{@code schema} defines the rows of versions, {@code read} reads them at a revision, {@code
 * flush} writes them, {@code prune} removes them, and {@code recovery} examines the files at
 * startup. Other state lies in a {@link io.varve.mvcc.table.Table}, in the package of its feature.
 * No sub-package uses this package.
 */
@NullMarked
package io.varve.mvcc;

import org.jspecify.annotations.NullMarked;
