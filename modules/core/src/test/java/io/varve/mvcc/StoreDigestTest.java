package io.varve.mvcc;

import static io.varve.mvcc.StoreCommits.commit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.log.Write;
import io.varve.log.file.MemoryLogs;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Retention;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.StateDigest;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.SstIngestion;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for the {@link StateDigest} of an open store. */
@NullMarked
final class StoreDigestTest {
  private static final PruneRequest PRUNE = new PruneRequest(null, false, Duration.ofMinutes(1));

  private final List<MvccStore> stores = new ArrayList<>();
  private Instant now = Instant.ofEpochSecond(1_000_000);

  @TempDir private Path directory;

  @AfterEach
  void close() {
    stores.forEach(MvccStore::close);
  }

  private MvccStore open() {
    return open(InMemoryStorageService.create());
  }

  private MvccStore open(InMemoryStorageService storage) {
    MvccStore store =
        MvccStoreFactory.open(
            storage,
            MvccStoreContract.settings(directory, Durability.SYNC_ON_COMMIT, new MemoryLogs(1))
                .with(new Retention(1, Duration.ofSeconds(1))),
            () -> now,
            StoreId.of(stores.size() + 1),
            MvccListener.NONE);
    stores.add(store);
    return store;
  }

  private static Write put(String key, Value value) {
    return new Write(Key.of(key), value);
  }

  private static Write[] many(int count, Value value) {
    return IntStream.range(0, count).mapToObj(i -> put("k" + i, value)).toArray(Write[]::new);
  }

  private static StateDigest digest(MvccStore store) {
    return store.digest(store.visible(), () -> {});
  }

  private StateDigest digestOfCommits(Write... writes) {
    MvccStore store = open();
    Stream.of(writes).forEach(write -> commit(store, write));
    return digest(store);
  }

  private void flushPruneAndCompact(MvccStore store) {
    now = now.plusSeconds(3600);
    var _ = store.flush();
    var _ = store.prune(PRUNE);
    store.compaction().compact();
  }

  @Test
  void emptyStore_hasTheHashOfEmptyInput() {
    assertThat(digest(open()))
        .isEqualTo(
            new StateDigest(0, "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"));
  }

  /** Nodes of different versions compare it. */
  @Test
  void layout_isPinned() {
    Value value = Value.wrap("v".getBytes(StandardCharsets.UTF_8), "a/b").expiringAt(7);
    assertThat(digestOfCommits(put("k", value)))
        .isEqualTo(
            new StateDigest(1, "267677bc431b9961c3aa38c0599f13f9504109ca67ddd279565e5e02eac3ca9b"));
  }

  @Test
  void digest_dependsOnEveryAttribute() {
    Value value = Value.of("v");
    assertThat(
            List.of(
                digestOfCommits(put("k", value)),
                digestOfCommits(put("j", value)),
                digestOfCommits(put("k", Value.of("w"))),
                digestOfCommits(put("kv", Value.EMPTY)),
                digestOfCommits(put("k", Value.wrap(value.array(), "a/b"))),
                digestOfCommits(put("k", value.expiringAt(7))),
                digestOfCommits(put("k", value.expiringAt(8))),
                digestOfCommits(put("k", value), put("k", value))))
        .doesNotHaveDuplicates();
  }

  @Test
  void digest_isUnchangedByFlushPruneCompactionAndTime() {
    MvccStore store = open();
    commit(store, many(2500, Value.of("old")));
    var _ = store.flush();
    commit(store, many(1200, Value.of("new").expiringAt(now.toEpochMilli() + 1)));
    StoreCommits.deleteRange(store, KeyRange.prefix(Key.of("k2")), put("k22", Value.of("kept")));
    commit(store, new Write(Key.of("k1"), null));
    StateDigest unflushed = digest(store);

    flushPruneAndCompact(store);

    assertThat(digest(store)).isEqualTo(unflushed);
    assertThat(StateDigest.of(store.storage(), store.visible())).isEqualTo(unflushed);
    assertThat(unflushed.keys()).isEqualTo(2500 - 611);
  }

  @Test
  void digest_isUnchangedByConcurrentWritesAndPrunes() {
    MvccStore store = open();
    Revision revision = new Revision(commit(store, many(2500, Value.of("old"))));
    StateDigest undisturbed = digest(store);

    StateDigest disturbed =
        store.digest(
            revision,
            () -> {
              commit(store, many(2600, Value.of("new")));
              flushPruneAndCompact(store);
            });

    assertThat(disturbed).isEqualTo(undisturbed);
    assertThatThrownBy(() -> store.digest(revision, () -> {}))
        .as("the revision is released afterwards")
        .isInstanceOfSatisfying(
            StoreException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.REVISION_PRUNED));
  }

  @Test
  void largeValues_areReadOneAtATime() {
    MvccStore store = open();
    commit(store, many(3, Value.wrap(new byte[1 << 20], null)));
    AtomicInteger pages = new AtomicInteger();
    assertThat(store.digest(store.visible(), pages::incrementAndGet).keys()).isEqualTo(3);
    assertThat(pages).hasValue(3);
  }

  @Test
  void rowThatCannotBeDecoded_isRememberedAsDamage() {
    InMemoryStorageService storage = InMemoryStorageService.create();
    MvccStore store = open(storage);
    long revision = commit(store, put("k", Value.of("v")));
    var _ = store.flush();
    try (SstIngestion rows = storage.ingest(ColumnFamily.CURRENT)) {
      rows.put(CurrentRow.key(Key.of("k")), CurrentRow.of(revision, new byte[] {-1, -1}).encode());
      rows.commit();
    }
    assertThat(store.integrity().damage()).isNull();
    assertThatThrownBy(() -> digest(store)).isSameAs(store.integrity().damage());
  }
}
