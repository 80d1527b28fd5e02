package io.varve.memtable;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.log.Commit;
import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class FlushedPrefixesTest {
  private static final byte[] BYTES = {0, 1, 0x7F, (byte) 0x80, (byte) 0xFE, (byte) 0xFF};

  private final Random random = new Random(1);

  @Test
  void span_neverHidesAWriteOrADeleteInTheRange() {
    int skipped = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] shared = new byte[random.nextBoolean() ? 0 : 22];
      KeyRange range = someRange(shared);
      KeyRange deleted = someRange(shared);
      Key key = someKey(shared);
      boolean deletes = random.nextBoolean() && !deleted.isEmpty();
      MemTable memTable = new MemTable();
      memTable.apply(
          new Commit(
              1,
              0,
              0,
              null,
              null,
              List.of(),
              deletes ? List.of(deleted) : List.of(),
              List.of(new Write(key, Value.EMPTY)),
              null));
      FlushedPrefixes prefixes = new FlushedPrefixes();
      prefixes.add(memTable);

      if (!prefixes.without(range, 0).isEmpty()) {
        assertThat(range.contains(key) || (deletes && range.overlaps(deleted)))
            .as("%s, with key %s and deleted %s", range, key, deleted)
            .isFalse();
        skipped++;
      }
    }
    assertThat(skipped).isGreaterThan(4_000);
  }

  private Key someKey(byte[] shared) {
    byte[] key = Arrays.copyOf(shared, shared.length + 1 + random.nextInt(3));
    for (int i = shared.length; i < key.length; i++) {
      key[i] = BYTES[random.nextInt(BYTES.length)];
    }
    return Key.wrap(key);
  }

  private KeyRange someRange(byte[] shared) {
    Key one = someKey(shared);
    Key other = someKey(shared);
    if (random.nextBoolean()) {
      return KeyRange.prefix(one);
    }
    return one.compareTo(other) < 0 ? new KeyRange(one, other) : new KeyRange(other, one);
  }
}
