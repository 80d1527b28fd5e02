package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreFailure;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Attribution;
import io.varve.model.history.Retention;
import io.varve.model.history.RevertSummary;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.Snapshot;
import io.varve.storage.InMemoryStorageService;
import io.varve.txn.options.TransactionLimits;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reverts that exceed a transaction of three operations, and reverts of several commits. */
final class RevertInPartsTest {
  private static final Attribution LOAD = new Attribution("ada", "Load");
  private static final int KEYS = 10;

  private final TransactionFixture fixture;

  RevertInPartsTest(@TempDir Path directory) {
    fixture =
        new TransactionFixture(
            InMemoryStorageService.create(),
            TransactionFixture.settings(directory, Durability.SYNC_ON_INTERVAL),
            TransactionFixture.withLimits(
                TransactionSettings.DEFAULTS, new TransactionLimits(100, 100, 3, 1_000, 10)));
  }

  @AfterEach
  void close() {
    fixture.close();
  }

  @ParameterizedTest(name = "flushed={0}")
  @ValueSource(booleans = {false, true})
  void rangeDelete_isRefusedWhole_andResumesInParts_sparingLaterChanges(boolean isFlushed) {
    fill();
    Map<String, String> expected = state();
    Revision deletion = commit(null, view -> view.deleteRange(KeyRange.ALL));
    fixture.put("k8", "later");
    fixture.put("new", "later");
    if (isFlushed) {
      var _ = fixture.store.flush();
    }
    assertThatThrownBy(
            () ->
                run(
                    new RevertRequest.OfCommit(
                        KeyRanges.ALL, deletion, deletion, RevertRequest.Options.STRICT)))
        .hasMessageContainingAll("full after 3 keys", "--in-parts");
    assertThat(state()).hasSize(2);

    assertThat(run(undo(deletion, deletion).apply(Key.LOWEST)).next()).isEqualTo(Key.of("k3"));
    fixture.put("k1", "later");
    List<RevertSummary> resumed = runAll(undo(deletion, deletion));

    expected.putAll(Map.of("k1", "later", "k8", "later", "new", "later"));
    assertThat(state()).isEqualTo(expected);
    assertThat(resumed).map(RevertSummary::keys).containsExactly(3L, 3L);
    assertThat(resumed)
        .flatMap(RevertSummary::firstSpared)
        .containsExactly(Key.of("k1"), Key.of("k8"));
  }

  @Test
  void undoOfACommit_conflictsOnlyWithWritesOfItsKeys() {
    fixture.put("k", "v");
    Revision deletion = commit(null, view -> view.deleteRange(KeyRange.ALL));
    for (String written : List.of("k", "other")) {
      try (Transaction transaction = fixture.begin()) {
        var _ = transaction.revert(undo(deletion, deletion).apply(Key.LOWEST), _ -> {});
        fixture.put(written, "meanwhile");
        fixture.delete(written);

        assertThat(transaction.commit() instanceof CommitResult.Conflicted)
            .isEqualTo(written.equals("k"));
      }
    }
  }

  @Test
  void guardedRevert_resumes_butStopsAtAKeyThatAnotherClientHasWritten() {
    fill();
    Revision seen = fixture.store.visible();
    Function<Key, RevertRequest> parts =
        start ->
            new RevertRequest.ToState(
                KeyRange.ALL,
                new ReadPoint.AtRevision(Revision.ZERO),
                seen,
                RevertRequest.Options.ofPart(start));
    var _ = run(parts.apply(Key.LOWEST));
    fixture.put("k7", "later");

    assertThatThrownBy(() -> runAll(parts)).hasMessageContaining("key k7 was written");
    assertThat(state()).containsOnlyKeys("k6", "k7", "k8", "k9");
  }

  @Test
  void part_thatTakesLong_endsBeforeItIsFull() {
    var keys = KeyRanges.of(List.of(KeyRange.single(Key.of("a")), KeyRange.single(Key.of("b"))));
    Revision both =
        commit(null, view -> keys.ranges().forEach(key -> view.put(key.first(), Value.EMPTY)));
    try (Transaction transaction = fixture.begin()) {
      RevertSummary part =
          transaction.revert(
              new RevertRequest.OfCommit(
                  keys, both, both, RevertRequest.Options.ofPart(Key.LOWEST)),
              _ -> fixture.nanos.addAndGet(Duration.ofSeconds(6).toNanos()));

      assertThat(part.keys()).isOne();
      assertThat(part.next()).isEqualTo(Key.of("b"));
    }
  }

  @Test
  void severalCommits_withoutACommonMessage_areRefused() {
    fill();

    assertThatThrownBy(() -> runAll(undo(new Revision(1), fixture.store.visible())))
        .hasMessageContaining("do not share");
    Revision loaded = commit(LOAD, view -> view.put(Key.of("k0"), Value.EMPTY));
    assertThatThrownBy(() -> runAll(undo(new Revision(1), loaded)))
        .hasMessageContaining("do not share");
    assertThat(state()).hasSize(KEYS).containsEntry("k0", "");
  }

  /**
   * The model: a key gets the value that another commit has last left, unless that is its value.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
  void severalCommits_betweenOtherWrites_areUndoneAlone(int seed) {
    var random = new Random(seed);
    fill();
    Map<String, String> expected = state();
    Revision first = commit(LOAD, view -> view.put(Key.of("first"), Value.EMPTY));
    for (int i = 0; i < 60; i++) {
      String key = "k" + random.nextInt(KEYS + 3);
      String value = random.nextInt(4) == 0 && fixture.get(key) != null ? null : "v" + i;
      Attribution writer =
          switch (random.nextInt(8)) {
            case 0 -> null;
            case 1 -> new Attribution("bob", "Load");
            case 2 -> new Attribution("ada", "Edit");
            default -> LOAD;
          };
      Consumer<WriteView> deletion =
          random.nextBoolean()
              ? view -> view.delete(Key.of(key))
              : view -> view.deleteRange(KeyRange.single(Key.of(key)));
      var _ =
          commit(writer, value == null ? deletion : view -> view.put(Key.of(key), Value.of(value)));
      if (!Objects.equals(writer, LOAD)) {
        expected.compute(key, (_, _) -> value);
      }
      if (random.nextInt(25) == 0) {
        var _ = fixture.store.flush();
      }
    }
    Revision last = commit(LOAD, view -> view.put(Key.of("last"), Value.EMPTY));

    var _ = runAll(undo(first, last));

    assertThat(state()).isEqualTo(expected);
    assertThat(runAll(undo(first, last))).map(RevertSummary::keys).containsExactly(0L);
  }

  @Test
  void commit_whoseValueHasExpired_isUndone() {
    fixture.put("k", "old");
    Revision expiring = commit(null, view -> view.put(Key.of("k"), Value.of("new").expiringAt(1)));

    var _ =
        run(
            new RevertRequest.OfCommit(
                KeyRanges.ALL, expiring, expiring, RevertRequest.Options.STRICT));

    assertThat(state()).isEqualTo(Map.of("k", "old"));
  }

  /** The undo of the put is a delete like any other, so it must not count as a later change. */
  @Test
  void commits_inReverseOrder_areAllUndone() {
    fixture.put("k", "old");
    var deletion = new Revision(fixture.delete("k"));
    var put = new Revision(fixture.put("k", "new"));

    for (Revision each : List.of(put, deletion)) {
      var _ =
          run(new RevertRequest.OfCommit(KeyRanges.ALL, each, each, RevertRequest.Options.STRICT));
    }

    assertThat(state()).isEqualTo(Map.of("k", "old"));
  }

  /** Without an older version, prune removes a deleted key entirely. */
  @ParameterizedTest(name = "deletes={0}")
  @ValueSource(booleans = {false, true})
  void severalCommits_aroundAPrunedWriteOfAnother_areRefusedOrSkipTheKey(boolean deletes) {
    Key key = Key.of("k");
    fixture.put(deletes ? "other" : "k", "too old");
    try (Snapshot _ = fixture.store.snapshot()) {
      Revision first = commit(LOAD, view -> view.put(Key.of("first"), Value.EMPTY));
      fixture.put("k", "between");
      Revision last =
          commit(LOAD, deletes ? view -> view.delete(key) : view -> view.put(key, Value.EMPTY));
      prune();
      String loaded = fixture.get("k");

      StoreFailure.expect(ErrorCode.REVISION_PRUNED, () -> runAll(undo(first, last)));
      var skipping = new RevertRequest.Options(false, true, false, null);
      RevertSummary done = run(new RevertRequest.OfCommit(KeyRanges.ALL, first, last, skipping));

      assertThat(done.skipped().contains(key)).isTrue();
      assertThat(fixture.get("k")).isEqualTo(loaded);
    }
  }

  @Test
  void severalCommits_thatHaveLostOnlyTheirOwnVersions_areUndone() {
    fixture.put("k", "old");
    try (Snapshot _ = fixture.store.snapshot()) {
      Revision first =
          commit(
              LOAD,
              view -> List.of("first", "k").forEach(key -> view.put(Key.of(key), Value.EMPTY)));
      Revision last = commit(LOAD, view -> view.put(Key.of("k"), Value.of("loaded")));
      prune();

      var _ = runAll(undo(first, last));
    }

    assertThat(state()).isEqualTo(Map.of("k", "old"));
  }

  private void prune() {
    var _ = fixture.store.flush();
    var newestOnly = new Retention(1, Duration.ZERO);
    var _ = fixture.store.prune(new PruneRequest(newestOnly, false, Duration.ofMinutes(1)));
  }

  private void fill() {
    for (int i = 0; i < KEYS; i++) {
      fixture.put("k" + i, "old" + i);
    }
  }

  private Revision commit(@Nullable Attribution writer, Consumer<WriteView> writes) {
    return fixture
        .manager
        .execute(
            TransactionOptions.DEFAULTS.attributedTo(writer),
            view -> {
              writes.accept(view);
              return "";
            })
        .revision();
  }

  private static Function<Key, RevertRequest> undo(Revision first, Revision last) {
    return start ->
        new RevertRequest.OfCommit(KeyRanges.ALL, first, last, RevertRequest.Options.ofPart(start));
  }

  private RevertSummary run(RevertRequest request) {
    return fixture
        .manager
        .execute(TransactionOptions.DEFAULTS, view -> view.revert(request, _ -> {}))
        .result();
  }

  private List<RevertSummary> runAll(Function<Key, RevertRequest> parts) {
    List<RevertSummary> done = new ArrayList<>();
    for (Key start = Key.LOWEST; start != null; start = done.getLast().next()) {
      done.add(run(parts.apply(start)));
    }
    return done;
  }

  private Map<String, String> state() {
    Map<String, String> state = new HashMap<>();
    try (Snapshot now = fixture.store.snapshot()) {
      now.scan(KeyRange.ALL, ScanOptions.first(100))
          .entries()
          .forEach(entry -> state.put(entry.key().toString(), TransactionFixture.text(entry)));
    }
    return state;
  }
}
