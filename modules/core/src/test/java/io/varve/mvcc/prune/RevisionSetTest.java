package io.varve.mvcc.prune;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests for {@link RevisionSet}. */
final class RevisionSetTest {
  private static final int PAGE = RevisionSet.PAGE_REVISIONS;

  @Test
  void hasAny_findsAMarkOnlyWithinItsBounds() {
    RevisionSet set = new RevisionSet(10, 9 * PAGE, 9);
    set.add(2 * PAGE);

    assertThat(set.hasAny(9, 2 * PAGE - 1)).isFalse();
    assertThat(set.hasAny(9, 2 * PAGE)).isTrue();
    assertThat(set.hasAny(2 * PAGE - 1, 2 * PAGE)).isTrue();
    assertThat(set.hasAny(2 * PAGE, 9 * PAGE - 1)).isFalse();
  }

  @Test
  void revisionsOutsideTheCoveredRange_countAsMarked() {
    RevisionSet set = new RevisionSet(10, 9 * PAGE, 2);

    LongStream.of(5, 3, 1, 7).forEach(page -> set.add(page * PAGE + 1));

    assertThat(set.below()).isEqualTo(5 * PAGE);
    assertThat(set.hasAny(4 * PAGE, 5 * PAGE - 1)).isFalse();
    assertThat(set.hasAny(6 * PAGE, 6 * PAGE + 1)).isTrue();
    assertThat(set.hasAny(8, 9)).isTrue();
  }
}
