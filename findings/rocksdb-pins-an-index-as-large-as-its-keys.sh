#!/usr/bin/env bash
# A partitioned index of RocksDB pins 16 MB in a block cache of 1 MB.
#
# One would guess: with a two-level index, only a small top level stays in memory, and the partitions come and go within the
# capacity of the block cache. That is the purpose of partitioning.
#
# What happens: the top level has one separator for each partition, and a partition ends at metadata_block_size, 4 KB by
# default. If long keys differ only at their end, as the versions of one key do, separators cannot be shortened. A partition
# then holds one entry, and the top level repeats the whole index. It is pinned, so it exceeds the capacity of the cache.
# Entries of an index share no prefixes by default, because index_block_restart_interval is 1.
#
# What follows: raise index_block_restart_interval, and make metadata_block_size larger than the longest key.
#
# Tried with org.rocksdb:rocksdbjni 11.8.1, Java 25, Linux, 2026-12-30.
# Source: RocksDB, include/rocksdb/table.h, metadata_block_size and index_block_restart_interval.
set -euo pipefail

version=11.8.1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

mvn -q -B dependency:copy -Dartifact="org.rocksdb:rocksdbjni:$version" -DoutputDirectory=.
cat >PinnedIndex.java <<'JAVA'
import java.nio.ByteBuffer;
import org.rocksdb.*;

final class PinnedIndex {
  public static void main(String[] args) throws Exception {
    RocksDB.loadLibrary();
    run("default", new BlockBasedTableConfig());
    run("tuned", new BlockBasedTableConfig().setIndexBlockRestartInterval(16).setMetadataBlockSize(8192));
  }

  private static void run(String name, BlockBasedTableConfig table) throws Exception {
    var cache = new LRUCache(1 << 20);
    table.setBlockCache(cache).setIndexType(IndexType.kTwoLevelIndexSearch).setCacheIndexAndFilterBlocks(true);
    try (var db = RocksDB.open(new Options().setCreateIfMissing(true).setTableFormatConfig(table), name)) {
      for (int version = 0; version < 4000; version++) {
        db.put(ByteBuffer.allocate(4104).putLong(4096, version).array(), new byte[100]);
      }
      db.compactRange();
      System.out.println(name + ": " + Math.round(cache.getPinnedUsage() / 1048576.0) + " MB pinned");
    }
  }
}
JAVA
java -cp "rocksdbjni-$version.jar" PinnedIndex.java 2>/dev/null | tee seen

echo "rocksdbjni $version"
diff - seen <<'EXPECTED'
default: 16 MB pinned
tuned: 0 MB pinned
EXPECTED
echo "As described."
