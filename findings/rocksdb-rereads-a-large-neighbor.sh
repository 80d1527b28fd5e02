#!/usr/bin/env bash
# Each get of a 1-byte RocksDB row reads 4 MB from the file, because the next row is large.
#
# One would guess: with blocks of 4 KB, a get of a small row reads about 4 KB, and a block cache of 128 MB holds all of a
# store of 4 MB after the first read.
#
# What happens: RocksDB ends a block before a row that would overfill it only if the block is already 90 % full
# (block_size_deviation = 10). So a large row joins the small rows before it. That block exceeds one of the cache's 64
# shards and is dropped after each use, so each get of a small row reads and checks the large row again.
#
# What follows: bound rows by bytes, and set block_size_deviation to 99 where small and large rows are neighbors.
#
# Tried with org.rocksdb:rocksdbjni 11.8.1, Java 25, Linux, 2026-12-30.
# Source: RocksDB, include/rocksdb/table.h, block_size_deviation; include/rocksdb/cache.h, num_shard_bits.
set -euo pipefail

version=11.8.1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

mvn -q -B dependency:copy -Dartifact="org.rocksdb:rocksdbjni:$version" -DoutputDirectory=.
cat >LargeNeighbor.java <<'JAVA'
import org.rocksdb.*;

final class LargeNeighbor {
  public static void main(String[] args) throws Exception {
    RocksDB.loadLibrary();
    run("default", new BlockBasedTableConfig());
    run("deviation-99", new BlockBasedTableConfig().setBlockSizeDeviation(99));
  }

  private static void run(String name, BlockBasedTableConfig table) throws Exception {
    var options = new Options().setCreateIfMissing(true).setCompressionType(CompressionType.NO_COMPRESSION);
    options.setTableFormatConfig(table.setBlockCache(new LRUCache(128 << 20)));
    try (var db = RocksDB.open(options, name)) {
      for (int key = 10; key < 30; key++) {
        db.put(("a" + key).getBytes(), new byte[1]);
      }
      db.put("b".getBytes(), new byte[4 << 20]);
      db.flush(new FlushOptions().setWaitForFlush(true));
      db.setPerfLevel(PerfLevel.ENABLE_COUNT);
      db.getPerfContext().reset();
      for (int i = 0; i < 100; i++) {
        db.get("a10".getBytes());
      }
      System.out.println(name + ": 100 gets read " + (db.getPerfContext().getBlockReadByte() >> 20) + " MB");
    }
  }
}
JAVA
java -cp "rocksdbjni-$version.jar" LargeNeighbor.java 2>/dev/null | tee seen

echo "rocksdbjni $version"
diff - seen <<'EXPECTED'
default: 100 gets read 400 MB
deviation-99: 100 gets read 0 MB
EXPECTED
echo "As described."
