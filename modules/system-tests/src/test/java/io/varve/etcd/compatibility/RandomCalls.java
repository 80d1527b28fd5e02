package io.varve.etcd.compatibility;

import static io.varve.etcd.compatibility.Messages.bytes;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.CampaignRequest;
import io.varve.etcd.api.CampaignResponse;
import io.varve.etcd.api.ElectionGrpc;
import io.varve.etcd.api.KVGrpc;
import io.varve.etcd.api.LeaderKey;
import io.varve.etcd.api.LeaderRequest;
import io.varve.etcd.api.LeaseGrpc;
import io.varve.etcd.api.LockGrpc;
import io.varve.etcd.api.LockRequest;
import io.varve.etcd.api.ProclaimRequest;
import io.varve.etcd.api.ResignRequest;
import io.varve.etcd.api.UnlockRequest;
import io.varve.etcd.api.WatchCreateRequest;
import io.varve.etcd.api.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Makes the calls that a seed determines, as long as the server responds as the other one does. */
final class RandomCalls {
  private static final int MAX_WATCHES = 8;

  /** No lease ends during a run. etcd refuses the last TTL. */
  private static final List<Long> TTL_SECONDS =
      List.of(7200L, 7200L, 86_400L, 1L << 31, 9_000_000_000L, 9_000_000_001L);

  private final Session session;
  private final SplittableRandom random;
  private final RandomRequests requests;
  private final WatchStream stream;
  private final List<Long> watches = new ArrayList<>();
  private LeaderKey leader = LeaderKey.newBuilder().setLease(1).build();
  private long compacted;

  RandomCalls(Session session, long seed) {
    this.session = session;
    this.random = new SplittableRandom(seed);
    this.requests = new RandomRequests(random, session.ranks()::newest);
    this.stream = session.openWatchStream();
    // This watch stays, since etcd reports no progress on a stream without one.
    session.create(stream, "key: 'a'");
    session.call(KVGrpc.getPutMethod(), "key: 'a'");
    compact(session.ranks().newest());
  }

  void run(int calls) {
    for (int i = 0; i < calls; i++) {
      int kind = random.nextInt(100);
      if (kind < 26) {
        session.call(KVGrpc.getRangeMethod(), requests.range());
      } else if (kind < 48) {
        session.call(KVGrpc.getPutMethod(), requests.put());
      } else if (kind < 52) {
        session.call(KVGrpc.getDeleteRangeMethod(), requests.delete());
      } else if (kind < 80) {
        session.call(KVGrpc.getTxnMethod(), requests.txn());
      } else if (kind < 90) {
        callLease();
      } else if (kind < 94) {
        callLockOrElection();
      } else if (kind < 99) {
        callWatch();
      } else {
        compact(requests.rank());
      }
    }
    session.noteEvents(stream);
  }

  private void compact(long rank) {
    // A watch that is still behind would be canceled, or lose the previous values.
    session.noteEvents(stream);
    String request = "revision: " + rank + " physical: " + requests.oneIn(10);
    if (session.call(KVGrpc.getCompactMethod(), request).isPresent()) {
      compacted = rank;
    }
  }

  private void callLease() {
    String id = "ID: " + requests.lease();
    switch (random.nextInt(10)) {
      case 0, 1, 2, 3 ->
          session.call(LeaseGrpc.getLeaseGrantMethod(), id + " TTL: " + requests.pick(TTL_SECONDS));
      case 4 -> session.call(LeaseGrpc.getLeaseRevokeMethod(), id);
      case 5, 6 -> session.call(LeaseGrpc.getLeaseKeepAliveMethod(), id);
      case 7, 8 ->
          session.call(LeaseGrpc.getLeaseTimeToLiveMethod(), id + " keys: " + random.nextBoolean());
      default -> session.call(LeaseGrpc.getLeaseLeasesMethod(), "");
    }
  }

  /** Each lease has a name of its own, so that no call waits. */
  private void callLockOrElection() {
    long lease = requests.lease();
    ByteString name = bytes("name" + lease);
    LeaderKey known =
        requests.oneIn(4) ? leader.toBuilder().setRev(requests.rank()).build() : leader;
    switch (random.nextInt(8)) {
      case 0 ->
          session.call(
              LockGrpc.getLockMethod(),
              LockRequest.newBuilder().setName(name).setLease(lease).build());
      case 1 ->
          session.call(
              LockGrpc.getUnlockMethod(),
              UnlockRequest.newBuilder()
                  .setKey(requests.oneIn(2) ? requests.key() : known.getKey())
                  .build());
      case 2, 3 -> campaign(name, lease);
      case 4, 5 ->
          session.call(
              ElectionGrpc.getProclaimMethod(),
              ProclaimRequest.newBuilder().setLeader(known).setValue(requests.value()).build());
      case 6 ->
          session.call(
              ElectionGrpc.getLeaderMethod(),
              LeaderRequest.newBuilder().setName(known.getName()).build());
      default ->
          session.call(
              ElectionGrpc.getResignMethod(), ResignRequest.newBuilder().setLeader(known).build());
    }
  }

  private void campaign(ByteString name, long lease) {
    var request =
        CampaignRequest.newBuilder().setName(name).setLease(lease).setValue(requests.value());
    leader =
        session
            .call(ElectionGrpc.getCampaignMethod(), request.build())
            .map(CampaignResponse::getLeader)
            .orElse(leader);
  }

  private void callWatch() {
    if (requests.oneIn(10)) {
      stream.cancel(-5); // unknown, so a response would come in place of the next one
      session.noteEvents(stream);
    } else if (random.nextInt(MAX_WATCHES) < watches.size()) {
      session.noteEvents(stream);
      cancel(watches.remove(random.nextInt(watches.size())));
    } else {
      create(requests.watch());
    }
  }

  private void create(WatchCreateRequest request) {
    WatchResponse response = session.create(stream, request);
    if (response.getCanceled()) {
      return;
    }
    if (request.getStartRevision() > 0 && request.getStartRevision() < compacted) {
      session.noteControl(stream);
      cancel(response.getWatchId());
    } else {
      watches.add(response.getWatchId());
    }
  }

  private void cancel(long id) {
    stream.cancel(id);
    session.noteControl(stream);
  }
}
