/**
 * Opens the store in its data directory, at the start and after a failure: checks the directory and
 * the format, restores a checkpoint, and connects the store to RocksDB.
 */
@NullMarked
package io.varve.bootstrap;

import org.jspecify.annotations.NullMarked;
