#!/usr/bin/env bash
# RocksDB verifies the checksums of an SST file, and does not notice that its Bloom filter is damaged.
#
# One would guess: SstFileReader.verifyChecksum reads every block that has a checksum.
#
# What happens: a partitioned filter is skipped, although a filter in one piece is verified. The same file fails as soon as a
# reader opens it with a filter policy and a block cache, because that reader loads the partitions.
#
# What follows: a scrub must open files with a filter policy and a block cache.
#
# Tried with org.rocksdb:rocksdbjni 11.14.0, Java 25, Linux, 2027-01-02.
# Source: observed; the option is partition_filters in RocksDB's include/rocksdb/table.h.
set -euo pipefail

version=11.14.0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

mvn -q -B dependency:copy -Dartifact="org.rocksdb:rocksdbjni:$version" -DoutputDirectory=.
cat >Filters.java <<'JAVA'
import java.nio.file.*;
import org.rocksdb.*;

final class Filters {
  public static void main(String[] args) throws Exception {
    RocksDB.loadLibrary();
    for (String name : new String[] {"whole", "partitioned"}) {
      var table = new BlockBasedTableConfig().setFilterPolicy(new BloomFilter(10))
          .setIndexType(IndexType.kTwoLevelIndexSearch).setPartitionFilters(name.equals("partitioned"));
      var filtering = new Options().setTableFormatConfig(table);
      try (var writer = new SstFileWriter(new EnvOptions(), filtering); var reader = new SstFileReader(filtering)) {
        writer.open(name);
        for (int key = 10_000; key < 30_000; key++) {
          writer.put(("k" + key).getBytes(), new byte[10]);
        }
        writer.finish();
        reader.open(name);
        byte[] file = Files.readAllBytes(Path.of(name));
        file[(int) reader.getTableProperties().getDataSize() + 100] ^= 1; // the filter follows the data
        Files.write(Path.of(name + ".rotten"), file);
      }
      System.out.println(name + ", default reader: " + verify(name + ".rotten", new Options()));
      var loading = new Options().setTableFormatConfig(table.setBlockCache(new LRUCache(1 << 16)));
      System.out.println(name + ", reader with a filter: " + verify(name + ".rotten", loading));
    }
  }

  private static Object verify(String file, Options options) {
    try (var reader = new SstFileReader(options)) {
      reader.open(file);
      reader.verifyChecksum();
      return "intact";
    } catch (RocksDBException e) {
      return e.getStatus().getCode();
    }
  }
}
JAVA
java -cp "rocksdbjni-$version.jar" Filters.java 2>/dev/null | tee seen

echo "rocksdbjni $version"
diff - seen <<'EXPECTED'
whole, default reader: Corruption
whole, reader with a filter: Corruption
partitioned, default reader: intact
partitioned, reader with a filter: Corruption
EXPECTED
echo "As described."
