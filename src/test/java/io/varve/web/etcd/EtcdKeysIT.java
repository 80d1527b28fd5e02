package io.varve.web.etcd;

import static io.varve.web.etcd.EtcdClient.below;
import static io.varve.web.etcd.EtcdClient.bytes;
import static io.varve.web.etcd.EtcdClient.errorOf;
import static io.varve.web.etcd.EtcdClient.keysOf;
import static io.varve.web.etcd.EtcdClient.putOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.ClusterGrpc;
import io.varve.etcd.api.KVGrpc;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.MaintenanceGrpc;
import io.varve.etcd.api.Member;
import io.varve.etcd.api.MemberListRequest;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RangeResponse;
import io.varve.etcd.api.StatusRequest;
import io.varve.etcd.api.StatusResponse;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import io.varve.web.Api;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys and transactions of the etcd API. Each test has a folder of its own. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start() sets the fields
final class EtcdKeysIT {
  private EtcdNode node;
  private EtcdClient etcd;
  private long firstRevision;

  @BeforeAll
  void start(@TempDir Path directory) {
    node = new EtcdNode(directory);
    etcd = node.client();
    firstRevision = etcd.revision();
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @Test
  void emptyStore_hasARevisionAboveZero() {
    assertThat(firstRevision).isPositive();
  }

  @Test
  void version_countsPutsSinceTheCreation() {
    long created = etcd.put("version/a", "same");
    long changed = etcd.put("version/a", "same");

    assertThat(etcd.get("version/a").getKvs(0))
        .returns(2L, KeyValue::getVersion)
        .returns(created, KeyValue::getCreateRevision)
        .returns(changed, KeyValue::getModRevision);

    var _ = etcd.deleteBelow("version");
    long again = etcd.put("version/a", "");

    assertThat(etcd.get("version/a").getKvs(0))
        .returns(1L, KeyValue::getVersion)
        .returns(again, KeyValue::getCreateRevision);
  }

  @Test
  void callThatChangesNothing_doesNotCommit() {
    long before = etcd.revision();

    assertThat(etcd.deleteBelow("nothing").getHeader().getRevision()).isEqualTo(before);
    assertThat(etcd.revision()).isEqualTo(before);
  }

  @Test
  void rangeToTheEnd_hasNoRowsOfLeasesOrOfOtherKeys() {
    var _ = etcd.put("\u00ff\u00ff\0", "last", etcd.grant(600));
    var _ = node.api().put("/v1/kv/zzz", "not etcd's");

    var toTheEnd = RangeRequest.newBuilder().setKey(bytes("\u00ff")).setRangeEnd(bytes("\0"));

    assertThat(etcd.range(toTheEnd).getKvsList())
        .extracting(KeyValue::getKey)
        .containsExactly(bytes("\u00ff\u00ff\0"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyPage_countsAllThatRemains(boolean isDescending) {
    String folder = "pages-" + isDescending;
    etcd.fill(folder, 5000, 0);
    RangeRequest.Builder request = below(folder).setLimit(700).setRevision(etcd.revision());
    request.setSortOrder(
        isDescending ? RangeRequest.SortOrder.DESCEND : RangeRequest.SortOrder.NONE);
    List<String> seen = new ArrayList<>();

    while (seen.size() < 5000) {
      var _ = etcd.put(folder + "/" + seen.size() + "x", "after the revision");
      RangeResponse page = etcd.range(request);

      assertThat(page.getCount()).isEqualTo(5000 - seen.size());
      assertThat(page.getKvsCount()).isEqualTo(Math.min(700, 5000 - seen.size()));
      assertThat(page.getMore()).isEqualTo(page.getCount() > 700);
      seen.addAll(keysOf(page));
      ByteString last = page.getKvsList().getLast().getKey();
      var _ = isDescending ? request.setRangeEnd(last) : request.setKey(last.concat(bytes("\0")));
    }

    assertThat(isDescending ? seen.reversed() : seen).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void range_filtersThenSortsThenLimits() {
    var _ = etcd.put("sort/e", "");
    long second = etcd.put("sort/d", "");
    List.of("sort/c", "sort/b", "sort/a").forEach(key -> etcd.put(key, ""));

    RangeResponse found =
        etcd.range(
            below("sort")
                .setMinModRevision(second)
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setLimit(2));

    assertThat(keysOf(found)).containsExactly("sort/d", "sort/c");
    assertThat(found.getCount()).isEqualTo(5);
    assertThat(found.getMore()).isTrue();
  }

  @Test
  void compares_seeTheStateBeforeAndOperationsTheWritesBefore() {
    etcd.fill("own", 300, 0);
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestPut(putOf("own/100200x", "new"));
    txn.addSuccessBuilder()
        .getRequestDeleteRangeBuilder()
        .setKey(bytes("own/100001"))
        .setRangeEnd(bytes("own/100200"));
    TxnRequest.Builder nested = txn.addSuccessBuilder().getRequestTxnBuilder();
    nested.addCompareBuilder().setKey(bytes("own/100200x")).setVersion(0);
    nested.addSuccessBuilder().setRequestRange(below("own").setLimit(3));

    RangeResponse found =
        etcd.kv()
            .txn(txn.build())
            .getResponses(2)
            .getResponseTxn()
            .getResponses(0)
            .getResponseRange();

    assertThat(keysOf(found)).containsExactly("own/100000", "own/100200", "own/100200x");
    assertThat(found.getCount()).isEqualTo(102);
  }

  @Test
  void putBeforeADeleteToTheEnd_isRefused() {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().setRequestPut(putOf("twice", ""));
    txn.addSuccessBuilder()
        .getRequestDeleteRangeBuilder()
        .setKey(bytes("t"))
        .setRangeEnd(bytes("\0"));

    assertThat(errorOf(() -> etcd.kv().txn(txn.build())))
        .isEqualTo("INVALID_ARGUMENT: etcdserver: duplicate key given in txn request");
    assertThat(etcd.get("twice").getCount()).isZero();
  }

  /** Writers of other keys take revisions between the snapshot and the commit. */
  @Test
  void contendedSwaps_neverFailAndReportTheRevisionOfTheirCommit() {
    var _ = etcd.put("swap/n", "");
    AtomicLong swaps = new AtomicLong();
    List<CompletableFuture<Void>> clients = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 64; i++) {
        String other = "/v1/kv/other-" + i;
        clients.add(CompletableFuture.runAsync(() -> swap(other, swaps), threads));
      }
    }
    clients.forEach(CompletableFuture::join);

    assertThat(etcd.get("swap/n").getKvs(0).getVersion())
        .isEqualTo(1 + swaps.get())
        .isGreaterThan(1);
  }

  private void swap(String other, AtomicLong swaps) {
    for (int i = 0; i < 10; i++) {
      var _ = node.api().put(other, "");
      TxnRequest.Builder txn = TxnRequest.newBuilder();
      txn.addCompareBuilder()
          .setKey(bytes("swap/n"))
          .setVersion(etcd.get("swap/n").getKvs(0).getVersion());
      txn.addSuccessBuilder().setRequestPut(putOf("swap/n", ""));
      txn.addSuccessBuilder().setRequestRange(below("swap"));
      TxnResponse response = etcd.kv().txn(txn.build());
      if (response.getSucceeded()) {
        swaps.incrementAndGet();
        assertThat(response.getResponses(1).getResponseRange().getKvs(0).getModRevision())
            .isEqualTo(response.getHeader().getRevision());
      }
    }
  }

  @Test
  void sizes_areBoundAsInEtcd() {
    String value = "v".repeat(1_500_000);
    IntStream.range(0, 4).forEach(i -> etcd.put("large/" + i, value));
    String tooLarge = "INVALID_ARGUMENT: etcdserver: request is too large";

    assertThat(etcd.range(below("large")).getSerializedSize()).isGreaterThan(4 << 20);
    assertThat(errorOf(() -> etcd.put("large/x", "v".repeat(1_600_000)))).isEqualTo(tooLarge);
    assertThat(errorOf(() -> etcd.put("k".repeat(5000), ""))).isEqualTo(tooLarge);
    assertThat(etcd.get("k".repeat(5000)).getCount()).isZero();
    assertThat(errorOf(() -> etcd.put("large/x", "v".repeat(3_000_000))))
        .startsWith("RESOURCE_EXHAUSTED");
  }

  @Test
  void deleteRange_isNotBoundByTheOperationsOfATransaction() {
    etcd.fill("many", 10_100, 0);

    assertThat(etcd.deleteBelow("many").getDeleted()).isEqualTo(10_100);
    assertThat(etcd.range(below("many").setCountOnly(true)).getCount()).isZero();
  }

  @Test
  void httpApi_readsTheKeysAndTheirHistoryButCannotWriteThem() {
    long first = etcd.put("shared/a", "one");
    var _ = etcd.put("shared/a", "two");
    Api api = node.api();

    assertThat(api.get("/v1/kv/etcd/k/shared/a?revision=" + first).body()).isEqualTo("one");
    assertThat(api.get("/v1/diff?prefix=etcd/k/shared/&values=true&from=" + first).body())
        .contains("one", "two");
    assertThat(api.put("/v1/kv/etcd/k/shared/a", "three").body())
        .contains("RANGE_IS_RESERVED", "etcd API");
  }

  @Test
  void status_namesAVersionThatKubernetesTrustsAndAReachableMember() {
    StatusResponse status =
        MaintenanceGrpc.newBlockingStub(etcd.channel()).status(StatusRequest.getDefaultInstance());
    Member member =
        ClusterGrpc.newBlockingStub(etcd.channel())
            .memberList(MemberListRequest.getDefaultInstance())
            .getMembers(0);

    assertThat(status.getVersion()).isEqualTo("3.6.0");
    assertThat(member.getID()).isNotZero().isEqualTo(status.getLeader());
    assertThat(member.getClientURLsList()).containsExactly("http://127.0.0.1:" + node.etcdPort());
    assertThat(node.api().post("/v3/cluster/member/list", "{}").body())
        .contains(":" + node.httpPort() + "\"");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"KV/RangeStream", "Maintenance/Snapshot", "Cluster/MemberAdd", "Auth/UserAdd"})
  void callThatVarveLacks_isUnimplemented(String name) {
    var method = KVGrpc.getRangeMethod().toBuilder().setFullMethodName("etcdserverpb." + name);
    try (var call = new CallStream<>(etcd.channel(), method.build())) {
      call.send(RangeRequest.getDefaultInstance()).halfClose();

      assertThat(call.end()).startsWith("UNIMPLEMENTED: Varve ");
    }
  }

  @Test
  void gateway_speaksTheJsonOfEtcd() {
    Api api = node.api();
    long revision = etcd.put("json", "\0");

    assertThat(api.post("/v3/kv/range", "{\"key\":\"anNvbg==\",\"limit\":1,\"new\":0}").body())
        .contains("\"mod_revision\":\"" + revision + "\",\"version\":\"1\",\"value\":\"AA==\"}");
    assertThat(api.post("/v3/kv/put", "{}"))
        .returns(400, Api.Response::status)
        .extracting(response -> response.json().toString())
        .isEqualTo(
            "{\"error\":\"etcdserver: key is not provided\",\"code\":3,\"message\":\"etcdserver:"
                + " key is not provided\"}");
    assertThat(api.get("/version").body()).contains("\"etcdcluster\":\"3.6.0\"");
    assertThat(api.get("/health").body()).contains("\"health\":\"true\"");
    assertThat(api.get("/v3/api-docs").body()).contains("openapi");
  }
}
