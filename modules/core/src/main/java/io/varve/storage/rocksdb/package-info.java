/**
 * The storage engine based on RocksDB. Only this package may import {@code org.rocksdb}: native
 * objects have one owner here, and no native call runs after the store is closed.
 */
@NullMarked
package io.varve.storage.rocksdb;

import org.jspecify.annotations.NullMarked;
