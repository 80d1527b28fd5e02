package io.varve.cluster.consistency;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.Revision;
import io.varve.mvcc.read.StateDigest;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests for the verdicts of a {@link DigestComparison}. */
@NullMarked
final class DigestComparisonTest {
  /**
   * In {@code digests}, each letter is the digest of one node. A node with {@code -} is absent, and
   * one with {@code !} needs a repair.
   */
  @ParameterizedTest
  @CsvSource({
    "a,     AGREES,                                               0",
    "aaa,   AGREES AGREES AGREES,                                 012",
    "baa,   DIFFERS AGREES AGREES,                                12",
    "aa-,   AGREES AGREES UNAVAILABLE,                            01",
    "ab-,   UNDECIDED UNDECIDED UNAVAILABLE,                      ''",
    "abc,   UNDECIDED UNDECIDED UNDECIDED,                        ''",
    "a--,   UNDECIDED UNAVAILABLE UNAVAILABLE,                    ''",
    "a!-,   UNDECIDED UNAVAILABLE UNAVAILABLE,                    ''",
    "a!!,   UNDECIDED UNAVAILABLE UNAVAILABLE,                    0",
    "ab!,   UNDECIDED UNDECIDED UNAVAILABLE,                      ''",
    "---,   UNAVAILABLE UNAVAILABLE UNAVAILABLE,                  ''",
    "aabb,  UNDECIDED UNDECIDED UNDECIDED UNDECIDED,              ''",
    "aab--, UNDECIDED UNDECIDED UNDECIDED UNAVAILABLE UNAVAILABLE, ''",
    "abaca, AGREES DIFFERS AGREES DIFFERS AGREES,                 024"
  })
  void verdicts_needAMajorityOfAllMembers(String digests, String verdicts, String sources) {
    DigestComparison comparison =
        new DigestComparison(
            Revision.ZERO,
            IntStream.range(0, digests.length())
                .mapToObj(i -> node(i, digests.charAt(i)))
                .toList());
    assertThat(
            comparison.nodes().stream()
                .map(node -> comparison.verdict(node).name())
                .collect(joining(" ")))
        .isEqualTo(verdicts);
    assertThat(String.join("", comparison.sources())).isEqualTo(sources);
  }

  private static DigestComparison.Node node(int id, char digest) {
    return digest == '-' || digest == '!'
        ? new DigestComparison.Node(String.valueOf(id), null, "It has none.", digest == '!')
        : new DigestComparison.Node(
            String.valueOf(id), new StateDigest(1, String.valueOf(digest)), null, false);
  }
}
