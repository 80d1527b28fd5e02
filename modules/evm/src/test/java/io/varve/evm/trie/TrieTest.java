package io.varve.evm.trie;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.varve.evm.model.BlockHeader;
import io.varve.evm.model.Data;
import io.varve.evm.model.Word;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests for {@link Trie}. */
final class TrieTest {

  private final Map<String, Data> nodes = new HashMap<>();

  /** The roots are those of Ethereum's common tests, {@code trieanyorder.json}. */
  @ParameterizedTest
  @CsvSource({
    "doe=reindeer dog=puppy dogglesworth=cat,"
        + " 0x8aad789dff2f538bca5d8ea56e8abe10f4c7ba3a5dea95fea4cd6e7c3a1168d3",
    "do=verb horse=stallion doge=coin dog=puppy,"
        + " 0x5991bb8c6514148a29db676a14ac506cd2cd5775ace63c30a4fe457715e9ac84",
    "foo=bar food=bass, 0x17beaa1648bafa633cda809c90c04af50fc8aed3cb40d16efbddee6fdf63c4c3",
    "be=e dog=puppy bed=d, 0x3f67c7a47520f79faa29255d2d3c084a7a6df0453116ed7232ff10277a8be68b",
    "test=test te=testy, 0x8452568af70d8d140f58d941338542f645fcca50094b20f3c3d8c3df49337928"
  })
  void root_published(String pairs, String root) {
    Map<Data, Data> entries = new HashMap<>();
    for (String pair : pairs.split(" ", -1)) {
      String[] parts = pair.split("=", 2);
      entries.put(Data.wrap(parts[0].getBytes(US_ASCII)), Data.wrap(parts[1].getBytes(US_ASCII)));
    }

    assertThat(Tries.root(entries)).isEqualTo(Word.parse(root));
  }

  @Test
  void orderedRoot_noItems() {
    assertThat(Trie.orderedRoot(List.of())).isEqualTo(BlockHeader.EMPTY_ROOT);
  }

  @Test
  void orderedRoot_shortRootNode_isHashedAnyway() {
    assertThat(Trie.orderedRoot(List.of(new byte[] {7})))
        .isEqualTo(Word.keccak(Data.parse("0xc482208007").array()));
  }

  /** Few nibbles and short values make for extensions, values in branches and embedded nodes. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5})
  void commit_randomChanges_leavesTheNodesOfANewTrie(int maxKeyBytes) {
    Random random = new Random(maxKeyBytes);
    Map<Data, Data> entries = new HashMap<>();
    for (int round = 0; round < 500; round++) {
      Trie trie = open();
      for (int i = random.nextInt(8); i > 0; i--) {
        byte[] key = randomBytes(random, maxKeyBytes);
        Data value = random.nextInt(3) > 0 ? Data.EMPTY : Data.wrap(randomBytes(random, 40));
        assertThat(trie.get(key)).isEqualTo(entries.getOrDefault(Data.wrap(key), Data.EMPTY));
        trie.put(key, value);
        entries.put(Data.wrap(key), value);
      }
      entries.values().removeIf(Data.EMPTY::equals);
      Trie fresh = Trie.empty();
      entries.forEach((key, value) -> fresh.put(key.array(), value));
      Map<String, Data> expected = new HashMap<>();

      assertThat(commit(trie, nodes)).isEqualTo(commit(fresh, expected));
      assertThat(nodes).isEqualTo(expected);
    }
  }

  @Test
  void get_nodeIsMissing() {
    Trie trie = open();
    trie.put(new byte[] {0x10}, Data.wrap(new byte[40]));
    trie.put(new byte[] {0x20}, Data.wrap(new byte[40]));
    commit(trie, nodes);
    nodes.remove("2");

    assertThatIllegalStateException()
        .isThrownBy(() -> open().get(new byte[] {0x20}))
        .withMessage("The trie is corrupt: its node at 2 is missing.");
  }

  private Trie open() {
    return new Trie(path -> nodes.containsKey(path) ? nodes.get(path).array() : null);
  }

  private static Word commit(Trie trie, Map<String, Data> nodes) {
    return trie.commit((path, node) -> nodes.put(path, Data.wrap(node)), nodes::remove);
  }

  private static byte[] randomBytes(Random random, int maxLength) {
    byte[] bytes = new byte[random.nextInt(maxLength + 1)];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) (random.nextInt(2) * 0xf0 + random.nextInt(2));
    }
    return bytes;
  }
}
