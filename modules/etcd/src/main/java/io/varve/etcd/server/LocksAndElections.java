package io.varve.etcd.server;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.varve.etcd.api.CampaignRequest;
import io.varve.etcd.api.CampaignResponse;
import io.varve.etcd.api.Compare;
import io.varve.etcd.api.DeleteRangeRequest;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.LeaderKey;
import io.varve.etcd.api.LeaderRequest;
import io.varve.etcd.api.LeaderResponse;
import io.varve.etcd.api.LeaseGrantRequest;
import io.varve.etcd.api.LeaseGrantResponse;
import io.varve.etcd.api.LockRequest;
import io.varve.etcd.api.LockResponse;
import io.varve.etcd.api.ProclaimRequest;
import io.varve.etcd.api.ProclaimResponse;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RangeResponse;
import io.varve.etcd.api.RequestOp;
import io.varve.etcd.api.ResignRequest;
import io.varve.etcd.api.ResignResponse;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import io.varve.etcd.api.UnlockRequest;
import io.varve.etcd.api.UnlockResponse;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.KeyInterval;
import io.varve.etcd.store.RowSubscription;
import io.varve.etcd.store.SessionStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Implements locks and elections with the same recipe that etcd's client libraries use, so that
 * contenders of the server and of the libraries exclude each other. Each contender has the key
 * {@code <name>/<lease in hexadecimal>}. The contender whose key was created first holds the lock,
 * and every other contender waits for the deletion of the key before its own key. Thread-safe.
 */
final class LocksAndElections {
  private static final ByteString SEPARATOR = ByteString.copyFromUtf8("/");
  private static final ByteString AFTER_SEPARATOR = ByteString.copyFromUtf8("0");

  /** The TTL of the lease that is granted for a request without a lease, as in etcd. */
  private static final long DEFAULT_TTL_SECONDS = 60;

  private final Router router;

  LocksAndElections(Router router) {
    this.router = router;
  }

  LockResponse lock(Call call, LockRequest request) {
    LeaderKey own = enqueue(call, request.getName(), request.getLease(), null).getLeader();
    return LockResponse.newBuilder().setHeader(awaitTurn(call, own)).setKey(own.getKey()).build();
  }

  UnlockResponse unlock(Call call, UnlockRequest request) {
    var delete = DeleteRangeRequest.newBuilder().setKey(request.getKey()).build();
    var txn =
        TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete));
    return UnlockResponse.newBuilder().setHeader(txn(call, txn.build()).getHeader()).build();
  }

  CampaignResponse campaign(Call call, CampaignRequest request) {
    CampaignResponse response =
        enqueue(call, request.getName(), request.getLease(), request.getValue());
    var _ = awaitTurn(call, response.getLeader());
    return response;
  }

  ProclaimResponse proclaim(Call call, ProclaimRequest request) {
    if (!request.hasLeader()) {
      throw EtcdError.MISSING_LEADER_KEY.exception();
    }
    return ProclaimResponse.newBuilder()
        .setHeader(proclaim(call, request.getLeader(), request.getValue()))
        .build();
  }

  private ResponseHeader proclaim(Call call, LeaderKey own, ByteString value) {
    TxnResponse put = txn(call, ifUnchanged(own).addSuccess(put(own, value)).build());
    if (!put.getSucceeded()) {
      throw EtcdError.NOT_ELECTED.exception();
    }
    return put.getHeader();
  }

  ResignResponse resign(Call call, ResignRequest request) {
    if (!request.hasLeader()) {
      throw EtcdError.MISSING_LEADER_KEY.exception();
    }
    return ResignResponse.newBuilder().setHeader(delete(call, request.getLeader())).build();
  }

  LeaderResponse leader(Call call, LeaderRequest request) {
    RangeResponse first = router.range(call, first(request.getName()).build());
    if (first.getKvsCount() == 0) {
      throw EtcdError.NOBODY_ELECTED.exception();
    }
    return LeaderResponse.newBuilder().setHeader(first.getHeader()).setKv(first.getKvs(0)).build();
  }

  /**
   * Sends the current leader of an election, and sends it again whenever the leader or its value
   * changes, until the call ends.
   */
  void observe(Call call, LeaderRequest request) {
    RangeRequest.Builder first = first(request.getName());
    KeyInterval contenders = KeyInterval.of(first.getKey(), first.getRangeEnd());
    KeyValue sent = KeyValue.getDefaultInstance();
    long revision = 0;
    while (true) {
      var _ = call.authenticate();
      RangeResponse found = rangeAtOrNow(call, first.setRevision(revision));
      revision = found.getHeader().getRevision();
      if (found.getKvsCount() > 0 && !found.getKvs(0).equals(sent)) {
        sent = found.getKvs(0);
        call.send(LeaderResponse.newBuilder().setHeader(found.getHeader()).setKv(sent).build());
      }
      revision = awaitChange(call, contenders, revision);
    }
  }

  /**
   * Reads at the requested revision, or at the newest revision if the requested revision is
   * compacted. The header contains the revision that was read.
   */
  private RangeResponse rangeAtOrNow(Call call, RangeRequest.Builder request) {
    try {
      RangeResponse found = router.range(call, request.build());
      return request.getRevision() == 0
          ? found
          : found.toBuilder().setHeader(call.header(request.getRevision())).build();
    } catch (EtcdException e) {
      if (!e.is(EtcdError.COMPACTED)) {
        throw e;
      }
      return router.range(call, request.clearRevision().build());
    }
  }

  /**
   * Creates the key of a contender. If the key exists, the contender keeps its place, and the key
   * gets {@code value} unless {@code value} is null. As in etcd, the response has the header of the
   * first step.
   */
  private CampaignResponse enqueue(
      Call call, ByteString name, long lease, @Nullable ByteString value) {
    RangeRequest.Builder contenders = first(name);
    call.caller().requireRead(KeyInterval.of(contenders.getKey(), contenders.getRangeEnd()));
    long id = lease == 0 ? grant(call) : lease;
    ByteString key = contenders.getKey().concat(ByteString.copyFromUtf8(Long.toString(id, 16)));
    LeaderKey absent = LeaderKey.newBuilder().setName(name).setKey(key).setLease(id).build();
    TxnRequest create =
        ifUnchanged(absent)
            .addSuccess(put(absent, value == null ? ByteString.EMPTY : value))
            .addFailure(RequestOp.newBuilder().setRequestRange(get(key)))
            .build();
    TxnResponse response = txn(call, create);
    var enqueued = CampaignResponse.newBuilder().setHeader(response.getHeader());
    if (response.getSucceeded()) {
      return enqueued
          .setLeader(absent.toBuilder().setRev(response.getHeader().getRevision()))
          .build();
    }
    KeyValue existing = response.getResponses(0).getResponseRange().getKvs(0);
    LeaderKey own = absent.toBuilder().setRev(existing.getCreateRevision()).build();
    if (value != null && !value.equals(existing.getValue())) {
      var _ = proclaim(call, own, value);
    }
    return enqueued.setLeader(own).build();
  }

  private long grant(Call call) {
    var request = LeaseGrantRequest.newBuilder().setTTL(DEFAULT_TTL_SECONDS).build();
    return ((LeaseGrantResponse) router.onLeader(call, Method.LEASE_GRANT, request)).getID();
  }

  /**
   * Waits until no earlier contender is left. If the wait fails, the contender leaves the queue.
   */
  private ResponseHeader awaitTurn(Call call, LeaderKey own) {
    RangeRequest.Builder previous =
        first(own.getName())
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .setMaxCreateRevision(own.getRev() - 1)
            .setKeysOnly(true);
    TxnRequest look =
        ifUnchanged(own).addSuccess(RequestOp.newBuilder().setRequestRange(previous)).build();
    try {
      while (true) {
        TxnResponse found = readPatiently(call, look);
        if (!found.getSucceeded()) {
          throw EtcdError.SESSION_EXPIRED.exception();
        }
        RangeResponse earlier = found.getResponses(0).getResponseRange();
        if (earlier.getKvsCount() == 0) {
          return found.getHeader();
        }
        KeyInterval key = KeyInterval.single(earlier.getKvs(0).getKey());
        var _ = awaitChange(call, key, found.getHeader().getRevision());
      }
    } catch (EtcdException e) {
      leave(call, own);
      throw e;
    }
  }

  /**
   * Reads with retries, so that a contender keeps its place while the cluster elects a leader or
   * the service is busy.
   */
  private TxnResponse readPatiently(Call call, TxnRequest request) {
    while (true) {
      try {
        return router.txn(call, request);
      } catch (EtcdException e) {
        if (!e.isRefusedForNow() && !e.is(EtcdError.TOO_MANY_REQUESTS)) {
          throw e;
        }
      }
      call.pause();
    }
  }

  /**
   * Deletes the key of a contender, which would otherwise block all later contenders. A canceled
   * call tries only once, because its client may later hold the lock with the same key through
   * another node.
   */
  private void leave(Call call, LeaderKey own) {
    try {
      var _ = delete(call, own);
    } catch (EtcdException _) {
      // The key goes with its lease.
    }
  }

  /** Returns the next revision that changes {@code keys}, or 0 if that cannot be known. */
  private long awaitChange(Call call, KeyInterval keys, long afterRevision) {
    SessionStore store = router.localStore(call);
    try (RowSubscription changes = store.subscribe(keys, afterRevision, call::wake)) {
      while (!store.isClosed()) {
        List<RowSubscription.CommitGroup> commits = changes.take(Long.MAX_VALUE, _ -> {});
        if (!commits.isEmpty()) {
          return commits.getFirst().firstRevision();
        }
        call.await(changes.hasMore() ? 0 : Long.MAX_VALUE);
      }
    } catch (EtcdException _) {
      call.pause(); // throws again if the call must end
    }
    return 0;
  }

  private ResponseHeader delete(Call call, LeaderKey own) {
    var delete = DeleteRangeRequest.newBuilder().setKey(own.getKey());
    var request = ifUnchanged(own).addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete));
    return txn(call, request.build()).getHeader();
  }

  /**
   * Runs a step of a recipe. As in etcd, an invalid request keeps the text of its error, but has
   * the code {@code UNKNOWN}.
   */
  private TxnResponse txn(Call call, TxnRequest request) {
    try {
      return router.txn(call, request);
    } catch (EtcdException e) {
      boolean isInvalid =
          e.is(EtcdError.LEASE_NOT_FOUND)
              || e.is(EtcdError.EMPTY_KEY)
              || e.is(EtcdError.REQUEST_TOO_LARGE);
      throw isInvalid ? new EtcdException(Status.Code.UNKNOWN, e.text()) : e;
    }
  }

  /** Returns a transaction that succeeds if the key has not been deleted or created again. */
  private static TxnRequest.Builder ifUnchanged(LeaderKey own) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(own.getKey())
                .setTarget(Compare.CompareTarget.CREATE)
                .setCreateRevision(own.getRev()));
  }

  private static RequestOp put(LeaderKey own, ByteString value) {
    var put = PutRequest.newBuilder().setKey(own.getKey()).setValue(value).setLease(own.getLease());
    return RequestOp.newBuilder().setRequestPut(put).build();
  }

  private static RangeRequest.Builder get(ByteString key) {
    return RangeRequest.newBuilder().setKey(key);
  }

  /** Returns a request for the contender that was created first. */
  private static RangeRequest.Builder first(ByteString name) {
    return get(name.concat(SEPARATOR))
        .setRangeEnd(name.concat(AFTER_SEPARATOR))
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setLimit(1);
  }
}
