package io.varve.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.UnreliableProxy;
import io.varve.client.history.ChangedEntry;
import io.varve.client.history.CommitSummary;
import io.varve.client.history.KeyHistory;
import io.varve.client.history.KeyVersion;
import io.varve.web.VarveServer;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;

/** The client and the server together: single keys, ranges, the past, and one-shot transactions. */
@VarveServer
final class ClientIT {
  @LocalServerPort private int port;
  private VarveClient client = VarveClient.connect(URI.create("http://localhost"));

  @BeforeEach
  void connect() {
    client = VarveClient.connect(URI.create("http://127.0.0.1:" + port + "/"));
  }

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void key_isWrittenReadAndDeleted() {
    PutResult put = client.put("single/1", "Grüße");
    assertThat(put.created()).isTrue();
    VarveEntry entry = client.get("single/1").orElseThrow();
    assertThat(entry)
        .isEqualTo(
            new VarveEntry(
                VarveKey.of("single/1"), VarveValue.text("Grüße"), put.revision(), put.storeId()));
    assertThat(entry.etag()).isEqualTo(put.etag());
    assertThat(client.put("single/1", VarveValue.json("{}")).created()).isFalse();
    assertThat(client.get("single/1").orElseThrow().value()).isEqualTo(VarveValue.json("{}"));
    DeleteResult deleted = client.delete("single/1");
    assertThat(deleted.deleted()).isTrue();
    assertThat(client.get("single/1")).isEmpty();
    assertThat(client.delete("single/1").deleted()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a//b", "/", "..", "x/../y", "a;b", "a b?c#d%", "\0", "ü/ö", "plain"})
  void anyText_isAKey(String text) {
    VarveKey key = VarveKey.of("any:" + text);
    client.put(key, VarveValue.text(text));
    assertThat(client.get(key).map(VarveEntry::text)).contains(text);
    VarveKey bare = VarveKey.of(text);
    client.put(bare, VarveValue.text(text));
    assertThat(client.get(bare).map(VarveEntry::text)).contains(text);
    assertThat(client.delete(bare).deleted()).isTrue();
  }

  @Test
  void anyBytes_areKeyAndValue() {
    VarveKey key = VarveKey.of(new byte[] {(byte) 0xFF, 0, (byte) 0x80});
    VarveValue value = VarveValue.of(new byte[] {0, (byte) 0xFE, 'a'});
    client.put(key, value);
    assertThat(client.get(key).orElseThrow().value()).isEqualTo(value);
    assertThat(client.scan(VarveScan.prefix(key)).map(VarveEntry::value)).containsExactly(value);
    assertThat(client.history(key, null).versions().getFirst().value()).contains(value);
    assertThat(client.put(key, VarveValue.of(new byte[0])).created()).isFalse();
    assertThat(client.get(key).orElseThrow().value().length()).isZero();
  }

  @Test
  void conditionalWrites_applyOnlyIfTheConditionHolds() {
    ConditionalResult<PutResult> first = client.putIfAbsent("cond", "1");
    assertThat(first.applied()).isTrue();
    VarveEntry entry = client.get("cond").orElseThrow();
    assertThat(client.putIfAbsent("cond", "2"))
        .isEqualTo(new ConditionalResult.Refused<PutResult>(entry.etag()));
    PutResult second = client.replace(entry, "2").toOptional().orElseThrow();
    assertThat(client.replace(entry, "3"))
        .isEqualTo(new ConditionalResult.Refused<PutResult>(second.etag()));
    assertThat(client.deleteIf(entry).applied()).isFalse();
    VarveEntry scanned = client.scan(VarveScan.prefix("cond")).findFirst().orElseThrow();
    assertThat(client.deleteIf(scanned).applied()).isTrue();
    assertThat(client.deleteIf(scanned))
        .isEqualTo(new ConditionalResult.Refused<DeleteResult>(null));
  }

  @Test
  void past_isRead() {
    long before = client.put("past/a", "1").revision();
    client.put("past/a", "2");
    client.put("past/b", "2");
    EntryReader past = client.at(before);
    assertThat(past.get("past/a").map(VarveEntry::text)).contains("1");
    assertThat(past.keys(VarveScan.prefix("past/"))).containsExactly(VarveKey.of("past/a"));
    assertThat(client.at(Instant.EPOCH).get("past/a")).isEmpty();
    assertThatThrownBy(() -> client.at(1_000_000_000_000L).get("past/a"))
        .isInstanceOf(VarveException.class)
        .hasMessageStartingWith("400 REVISION_IN_FUTURE: ");
  }

  @Test
  void range_isReadPageByPage() {
    List<VarveKey> keys =
        IntStream.range(100, 150).mapToObj(i -> VarveKey.of("page/" + i)).toList();
    keys.forEach(key -> client.put(key, VarveValue.text(key.text())));
    VarveScan scan = VarveScan.prefix("page/").pageSize(7);
    assertThat(client.keys(scan)).containsExactlyElementsOf(keys);
    assertThat(client.scan(scan.reversed()).map(VarveEntry::text))
        .containsExactlyElementsOf(keys.reversed().stream().map(VarveKey::text).toList());
    assertThat(client.keys(VarveScan.range("page/110", "page/113").pageSize(2)))
        .containsExactlyElementsOf(keys.subList(10, 13));
  }

  @Test
  void longLog_comesInGrowingPages() throws IOException {
    List<Long> revisions =
        IntStream.range(0, 200).mapToObj(n -> client.put("log/" + n, "v").revision()).toList();
    try (UnreliableProxy proxy = UnreliableProxy.withoutFaults(port);
        VarveClient counted = VarveClient.connect(proxy.uri())) {
      assertThat(counted.log(VarveScan.prefix("log/")).map(CommitSummary::revision))
          .containsExactlyElementsOf(revisions.reversed());
      assertThat(proxy.requests()).filteredOn(line -> line.contains("/v1/log")).hasSize(3);
    }
  }

  @Test
  void history_isNewestFirst() {
    long first = client.put("history", "1").revision();
    long second = client.delete("history").revision();
    KeyHistory history = client.history("history");
    assertThat(history.key()).isEqualTo(VarveKey.of("history"));
    assertThat(history.versions()).map(KeyVersion::revision).containsExactly(second, first);
    assertThat(history.versions()).map(KeyVersion::deleted).containsExactly(true, false);
    assertThat(client.history(VarveKey.of("history"), 1).more()).isTrue();
  }

  @Test
  void conditionalTransaction_runsTheSuccessOrFailureBranch() {
    VarveEntry entry = written("shot/old", "0");
    ConditionalTransaction transaction =
        ConditionalTransaction.when(
                VarveCondition.unchanged(entry),
                VarveCondition.absent("shot/new"),
                VarveCondition.value("shot/old", VarveCondition.Comparison.LT, "1"),
                VarveCondition.revision("shot/old", VarveCondition.Comparison.GE, entry.revision()),
                VarveCondition.exists("shot/old"))
            .then(
                VarveOperation.put("shot/new", "1"),
                VarveOperation.get("shot/new"),
                VarveOperation.get("shot/none"),
                VarveOperation.add("shot/n", 5),
                VarveOperation.scan(VarveScan.prefix("shot/").pageSize(2)),
                VarveOperation.delete("shot/old"))
            .otherwise(VarveOperation.get("shot/new"))
            .labelled("billing");
    ConditionalTransaction.Result done = client.run(transaction);
    assertThat(done.succeeded()).isTrue();
    OperationResults results = done.results();
    assertThat(results.entry(1))
        .contains(
            new VarveEntry(
                VarveKey.of("shot/new"), VarveValue.text("1"), done.revision(), entry.storeId()));
    assertThat(results.entry(2)).isEmpty();
    assertThat(results.sum(3)).isEqualTo(5);
    assertThat(results.entries(4)).hasSize(2);
    assertThat(results.deleted(5)).isTrue();
    ConditionalTransaction.Result again = client.run(transaction);
    assertThat(again.succeeded()).isFalse();
    assertThat(again.results().entry(0).map(VarveEntry::text)).contains("1");
  }

  @Test
  void refusal_hasItsCode() {
    client.put("text", "no number");
    assertThatThrownBy(() -> client.run(ConditionalTransaction.of(VarveOperation.add("text", 1))))
        .isInstanceOfSatisfying(
            VarveException.class, e -> assertThat(e.code()).isEqualTo("NOT_A_NUMBER"))
        .hasMessageNotContaining("no number");
  }

  @Test
  void numbers_areComparedAndBounded() {
    client.put("balance", "9");
    VarveOperation.Add withdraw = VarveOperation.add("balance", -100);

    assertThat(
            client
                .run(
                    ConditionalTransaction.when(
                        VarveCondition.number("balance", VarveCondition.Comparison.GE, 100)))
                .succeeded())
        .isFalse();
    for (VarveOperation bounded : List.of(withdraw.withMin(0), withdraw.withMax(-92))) {
      assertThatThrownBy(() -> client.run(ConditionalTransaction.of(bounded)))
          .isInstanceOfSatisfying(
              VarveException.class, e -> assertThat(e.code()).isEqualTo("NUMBER_OUT_OF_RANGE"));
    }
    assertThat(
            client
                .run(ConditionalTransaction.of(withdraw.withMin(-91).withMax(-91)))
                .results()
                .sum(0))
        .isEqualTo(-91);
  }

  private VarveEntry written(String key, String text) {
    client.put(key, text);
    return client.get(key).orElseThrow();
  }

  @Test
  void range_isCountedConsumedAndCompared() {
    for (int i = 1; i <= 4; i++) {
      client.put("consumed/" + i, "v" + i);
    }
    VarveScan jobs = VarveScan.prefix("consumed/");
    long before = client.put("elsewhere", "v").revision();
    assertThat(client.count(jobs)).isEqualTo(4);

    assertThat(client.pop(jobs)).extracting(VarveEntry::text).containsExactly("v1");
    assertThat(client.pop(jobs.pageSize(2)))
        .extracting(VarveEntry::text)
        .containsExactly("v2", "v3");

    assertThat(client.count(jobs)).isEqualTo(1);
    assertThat(client.at(before).count(jobs)).isEqualTo(4);
    assertThat(client.changedSince(jobs, before).map(ChangedEntry::deleted))
        .containsExactly(true, true, true);
    ConditionalTransaction.Result result =
        client.run(
            ConditionalTransaction.when(
                    VarveCondition.count(jobs, VarveCondition.Comparison.EQ, 1),
                    VarveCondition.unchangedSince(VarveScan.prefix("elsewhere"), before))
                .then(VarveOperation.count(jobs), VarveOperation.pop(jobs)));
    assertThat(result.succeeded()).isTrue();
    assertThat(result.results().count(0)).isEqualTo(1);
    assertThat(result.results().popped(1)).extracting(VarveEntry::text).containsExactly("v4");
  }

  @Test
  void savepoint_takesWritesBack() {
    try (VarveTransaction transaction = client.begin()) {
      transaction.put("marked/1", "kept");
      int savepoint = transaction.savepoint();
      transaction.put("marked/2", "taken back");
      assertThat(transaction.count(VarveScan.prefix("marked/"))).isEqualTo(2);
      transaction.rollbackTo(savepoint);
      assertThat(transaction.commit()).isInstanceOf(CommitOutcome.Committed.class);
    }
    assertThat(client.keys(VarveScan.prefix("marked/"))).containsExactly(VarveKey.of("marked/1"));
  }
}
