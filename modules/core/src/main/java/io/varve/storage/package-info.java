/**
 * The interface to a storage engine: ordered column families, atomic logged writes, ingestion of
 * sorted data, cursors. {@link io.varve.storage.StorageService} is the entry point. Independent of
 * revisions, transactions and the engine used. Commits are logged in {@code io.varve.log}, not
 * here.
 */
@NullMarked
package io.varve.storage;

import org.jspecify.annotations.NullMarked;
