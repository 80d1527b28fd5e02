package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.client.EntryReader;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests for {@link FolderLister}. */
final class FolderListerTest {
  /** Has keys without values, and counts the requests for them. */
  private static final class Keys implements EntryReader {
    @Override
    public Map<VarveKey, VarveEntry> getAllByKey(Collection<VarveKey> wanted) {
      throw new UnsupportedOperationException();
    }

    private final TreeSet<VarveKey> all = new TreeSet<>();
    private int requests;

    @Override
    public Stream<VarveKey> keys(VarveScan scan) {
      requests++;
      return all.stream()
          .filter(key -> scan.start() == null || key.compareTo(scan.start()) >= 0)
          .filter(key -> scan.end() == null || key.compareTo(scan.end()) < 0);
    }

    @Override
    public Optional<VarveEntry> get(VarveKey key) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Stream<VarveEntry> scan(VarveScan scan) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long count(VarveScan range) {
      throw new UnsupportedOperationException();
    }
  }

  private final Keys keys = new Keys();

  private Stream<String> list(String folder) {
    return new FolderLister(keys, FolderLister.withSlash(folder.getBytes(StandardCharsets.UTF_8)))
        .read(List::of)
        .map(VarveKey::text);
  }

  private void add(String... added) {
    Stream.of(added).map(VarveKey::of).forEach(keys.all::add);
  }

  @Test
  void list_nestedKeys_returnsEachFolderOnce() {
    add("b", "shop/fruit/fig", "shop/fruit/kiwi", "shop/x", "users/1", "users/2");
    assertThat(list("")).containsExactly("b", "shop/", "users/");
    assertThat(list("shop")).containsExactly("shop/fruit/", "shop/x");
    assertThat(list("shop/")).containsExactly("shop/fruit/", "shop/x");
    assertThat(list("nothing")).isEmpty();
  }

  @Test
  void list_largeFolder_isSkippedWithOneRequest() {
    IntStream.range(0, 1_000).forEach(i -> add("a/" + i));
    IntStream.range(100, 350).forEach(i -> add("k" + i));
    assertThat(list("")).hasSize(251).startsWith("a/", "k100").endsWith("k349");
    assertThat(keys.requests).isEqualTo(4);
  }
}
