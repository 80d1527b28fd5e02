package io.varve.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

/** Tests for {@link TermStarts}. */
final class TermStartsTest {
  @Test
  void startsOfRecentTerms_areStoredBehindThePosition() {
    TermStarts written = new TermStarts();
    for (long term = 1; term <= TermStarts.MAX_TERMS + 1; term++) {
      written.add(term, 10 * term, 1000 * term);
      written.add(term, 10 * term + 5, 1000 * term + 5);
    }
    var position = new AppliedIndex(TermIndex.valueOf(7, 8), 9);
    byte[] row = written.toRow(position);

    TermStarts read = new TermStarts();
    read.load(row);

    assertThat(AppliedIndex.read(ByteBuffer.wrap(row))).isEqualTo(position);
    assertThat(LongStream.of(19, 20, 29, 30).map(read::earliestTimeMsOf))
        .containsExactly(0L, 2000L, 2000L, 3000L);
    read.load(position.toRow());
    assertThat(read.earliestTimeMsOf(30)).isZero();
  }
}
