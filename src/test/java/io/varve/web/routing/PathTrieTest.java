package io.varve.web.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.http.server.PathContainer;
import org.springframework.web.util.pattern.PathPattern;
import org.springframework.web.util.pattern.PathPatternParser;

/** Tests for {@link PathTrie}. */
final class PathTrieTest {
  private static final List<String> PATTERNS =
      List.of("/v1/kv", "/v1/kv/**", "/v1/entries/{part}/**", "/v1/txn", "/v1/evm/{chain}");

  private static final List<String> SEGMENTS =
      List.of(
          "v1", "%761", "kv", "k%76", "kv;a=b", "KV", "entries", "txn", "evm", "", ";", "..",
          "a%2Fb", "kv%3B");

  private final PathTrie<String> trie = new PathTrie<>();

  /** A path that only Spring MVC matched would fail; one that only the trie matched is no call. */
  @Test
  void get_agreesWithSpring_forEveryPathOfUpToFourSegments() {
    PATTERNS.forEach(pattern -> trie.put(pattern, pattern));
    List<PathPattern> patterns =
        PATTERNS.stream().map(PathPatternParser.defaultInstance::parse).toList();
    List<String> paths = new ArrayList<>(List.of(""));
    for (int i = 0; paths.get(i).chars().filter(c -> c == '/').count() < 4; i++) {
      String parent = paths.get(i);
      SEGMENTS.forEach(segment -> paths.add(parent + '/' + segment));
    }

    for (String path : paths) {
      PathContainer parsed = PathContainer.parsePath(path);
      String expected =
          patterns.stream()
              .filter(pattern -> pattern.matches(parsed))
              .min(Comparator.naturalOrder())
              .map(PathPattern::getPatternString)
              .orElse(null);
      assertThat(trie.get(path)).as(path).isEqualTo(expected);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/a, /a",
    "/a/**, /a/**",
    "/a/**, /a/b",
    "/a/b, /a/**",
    "/a/{x}, /a/b",
    "/a/b, /a/{x}"
  })
  void put_overlappingPattern_isRefused(String first, String second) {
    trie.put(first, first);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> trie.put(second, second))
        .withMessageContaining(second);
  }
}
