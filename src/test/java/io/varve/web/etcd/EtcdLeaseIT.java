package io.varve.web.etcd;

import static io.varve.web.etcd.EtcdClient.below;
import static io.varve.web.etcd.EtcdClient.bytes;
import static io.varve.web.etcd.EtcdClient.errorOf;
import static io.varve.web.etcd.EtcdClient.keysOf;
import static io.varve.web.etcd.EtcdClient.watchOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.varve.ServerProcess;
import io.varve.etcd.api.CampaignRequest;
import io.varve.etcd.api.ElectionGrpc;
import io.varve.etcd.api.Event;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.LeaderKey;
import io.varve.etcd.api.LeaderRequest;
import io.varve.etcd.api.LeaseGrantRequest;
import io.varve.etcd.api.LockGrpc;
import io.varve.etcd.api.LockRequest;
import io.varve.etcd.api.LockResponse;
import io.varve.etcd.api.ProclaimRequest;
import io.varve.etcd.api.ResignRequest;
import io.varve.etcd.api.UnlockRequest;
import io.varve.etcd.api.WatchCreateRequest;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Leases of the etcd API, and the locks and elections on them. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // start() sets the fields
final class EtcdLeaseIT {
  private EtcdNode node;
  private EtcdClient etcd;

  @BeforeAll
  void start(@TempDir Path directory) {
    node = new EtcdNode(directory);
    etcd = node.client();
  }

  @AfterAll
  void stop() {
    node.close();
  }

  @Test
  void revoke_deletesTheKeysThatAreStillAttachedInOneCommit() {
    var grant = LeaseGrantRequest.newBuilder().setID(-5).setTTL(600).build();
    assertThat(etcd.leases().leaseGrant(grant).getID()).isEqualTo(-5);
    assertThat(errorOf(() -> etcd.leases().leaseGrant(grant)))
        .isEqualTo("FAILED_PRECONDITION: etcdserver: lease already exists");
    etcd.fill("revoke", 300, -5);
    var _ = etcd.put("revoke/100000", "off the lease");

    try (Watches stream = etcd.watches()) {
      var _ = stream.create(watchOf("revoke"));
      long revision = etcd.revoke(-5);

      assertThat(stream.next().getEventsList())
          .hasSize(299)
          .allMatch(event -> event.getKv().getModRevision() == revision);
    }
    assertThat(keysOf(etcd.range(below("revoke")))).containsExactly("revoke/100000");
    assertThat(etcd.timeToLive(-5).getTTL()).isEqualTo(-1);
    assertThat(node.api().get("/v1/entries?prefix=etcd/a/fffffffffffffffb").json().get("entries"))
        .isEmpty();
    assertThat(errorOf(() -> etcd.put("revoke/late", "", -5)))
        .isEqualTo("NOT_FOUND: etcdserver: requested lease not found");
  }

  @Test
  void expiry_deletesTheKeys() {
    try (Watches stream = etcd.watches()) {
      var _ = stream.create(watchOf("expiry").addFilters(WatchCreateRequest.FilterType.NOPUT));
      long lease = etcd.grant(3);
      var _ = etcd.put("expiry/a", "", lease);

      assertThat(stream.events(1).getFirst().getType()).isEqualTo(Event.EventType.DELETE);
      assertThat(etcd.keepAlive(lease)).isZero();
    }
  }

  @Test
  void keepAlive_doesNotCommit() {
    long lease = etcd.grant(600);
    long before = etcd.revision();

    assertThat(etcd.keepAlive(lease)).isEqualTo(600);
    assertThat(etcd.revision()).isEqualTo(before);
  }

  private CallStream<LockRequest, LockResponse> lock(String name, long lease) {
    var call = new CallStream<>(etcd.channel(), LockGrpc.getLockMethod());
    call.send(LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build()).halfClose();
    await()
        .atMost(ServerProcess.PATIENCE)
        .until(() -> etcd.get(name + "/" + Long.toHexString(lease)).getCount() == 1);
    return call;
  }

  @Test
  void lock_passesToTheNextThatStillWaitsAndHasItsLease() {
    long[] leases = LongStream.range(0, 4).map(_ -> etcd.grant(600)).toArray();
    try (var holder = lock("lock", leases[0]);
        var expired = lock("lock", leases[1])) {
      ByteString key = holder.next().getKey();
      lock("lock", leases[2]).close();
      try (var last = lock("lock", leases[3])) {
        var _ = etcd.revoke(leases[1]);

        long unlocked =
            LockGrpc.newBlockingStub(etcd.channel())
                .unlock(UnlockRequest.newBuilder().setKey(key).build())
                .getHeader()
                .getRevision();

        assertThat(last.next().getHeader().getRevision()).isGreaterThanOrEqualTo(unlocked);
        assertThat(expired.end()).isEqualTo("UNKNOWN: mutex: session is expired");
        assertThat(etcd.range(below("lock")).getKvsList())
            .extracting(KeyValue::getLease)
            .containsExactly(leases[3]);
      }
    }
  }

  @Test
  void election_isObservedThroughEveryChange() {
    var election = ElectionGrpc.newBlockingStub(etcd.channel());
    LeaderRequest name = LeaderRequest.newBuilder().setName(bytes("election")).build();
    assertThat(errorOf(() -> election.leader(name))).isEqualTo("UNKNOWN: election: no leader");
    var campaign = CampaignRequest.newBuilder().setName(name.getName());
    LeaderKey first = election.campaign(campaign.setValue(bytes("a")).build()).getLeader();
    var proclaim = ProclaimRequest.newBuilder().setLeader(first).setValue(bytes("b")).build();

    try (var observed = new CallStream<>(etcd.channel(), ElectionGrpc.getObserveMethod())) {
      observed.send(name).halfClose();
      assertThat(observed.next().getKv().getValue()).isEqualTo(bytes("a"));
      var _ = election.proclaim(proclaim);
      var _ = election.resign(ResignRequest.newBuilder().setLeader(first).build());
      var _ = election.campaign(campaign.setValue(bytes("c")).build());

      assertThat(observed.next().getKv().getValue()).isEqualTo(bytes("b"));
      assertThat(observed.next().getKv().getValue()).isEqualTo(bytes("c"));
    }
    assertThat(errorOf(() -> election.proclaim(proclaim)))
        .isEqualTo("UNKNOWN: election: not leader");
  }
}
