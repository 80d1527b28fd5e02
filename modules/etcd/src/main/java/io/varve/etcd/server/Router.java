package io.varve.etcd.server;

import com.google.protobuf.Message;
import io.varve.etcd.api.CompactionRequest;
import io.varve.etcd.api.DeleteRangeRequest;
import io.varve.etcd.api.DeleteRangeResponse;
import io.varve.etcd.api.ImportRequest;
import io.varve.etcd.api.LeaseGrantRequest;
import io.varve.etcd.api.LeaseKeepAliveRequest;
import io.varve.etcd.api.LeaseLeasesRequest;
import io.varve.etcd.api.LeaseRevokeRequest;
import io.varve.etcd.api.LeaseTimeToLiveRequest;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.PutResponse;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RangeResponse;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import io.varve.etcd.kv.Keyspace;
import io.varve.etcd.kv.RequestCheck;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.EtcdSettings;
import io.varve.etcd.node.Backend;
import io.varve.etcd.node.Node;
import io.varve.etcd.store.SessionStore;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Executes each request for keys and leases on a node that can. A read waits until the store here
 * is current; all else runs on the leader. A request that was certainly not executed is tried again
 * for a few seconds, since clients do not repeat writes. Thread-safe.
 */
final class Router {
  /** Longer than it takes to elect a leader. */
  private static final long LEADER_TIMEOUT_NANOS = Duration.ofSeconds(5).toNanos();

  private final Backend backend;
  private final Node node;
  private final Keyspaces keyspaces;
  private final Peers peers;
  private final RequestCheck check;
  private final int maxRequestBytes;

  Router(Backend backend, Keyspaces keyspaces, Peers peers, EtcdSettings settings) {
    this.backend = backend;
    this.node = backend.node();
    this.keyspaces = keyspaces;
    this.peers = peers;
    this.check = new RequestCheck(settings.maxTxnOps());
    this.maxRequestBytes = settings.maxRequestBytes();
  }

  RangeResponse range(Call call, RangeRequest request) {
    check.check(request);
    return read(call, request.getSerializable(), keyspace -> keyspace.range(request, call));
  }

  TxnResponse txn(Call call, TxnRequest request) {
    check.check(request);
    return RequestCheck.isReadOnly(request)
        ? read(call, RequestCheck.isSerializable(request), keys -> keys.readTxn(request, call))
        : (TxnResponse) onLeader(call, Method.TXN, request);
  }

  PutResponse put(Call call, PutRequest request) {
    check.check(request);
    return (PutResponse) onLeader(call, Method.PUT, request);
  }

  DeleteRangeResponse deleteRange(Call call, DeleteRangeRequest request) {
    check.check(request);
    return (DeleteRangeResponse) onLeader(call, Method.DELETE_RANGE, request);
  }

  /** Returns the store here, current or not, once it is initialized. */
  SessionStore localStore(Call call) {
    return retry(call, () -> initialized(keyspaces.current()).store());
  }

  private <T> T read(Call call, boolean isSerializable, Function<Keyspace, T> work) {
    return retry(
        call,
        () -> {
          if (!isSerializable && !node.awaitCurrent()) {
            throw EtcdError.NO_LEADER.exception();
          }
          Keyspace keyspace = initialized(keyspaces.current());
          return backend.read(call.caller(), () -> work.apply(keyspace));
        });
  }

  /** Executes a request that has passed {@link RequestCheck} on the leader. */
  Message onLeader(Call call, Method method, Message request) {
    if (method != Method.IMPORT && request.getSerializedSize() > maxRequestBytes) {
      throw EtcdError.REQUEST_TOO_LARGE.exception();
    }
    return retry(
        call,
        () -> node.isLeader() ? asLeader(call, request) : peers.forward(call, method, request));
  }

  /** Executes a request here. Throws {@link EtcdError#NO_LEADER} unless this node leads. */
  Message asLeader(Call call, Message request) {
    Keyspace keyspace = leading();
    return request instanceof LeaseKeepAliveRequest // leases must outlast a stall of writes
        ? execute(keyspace, call, request)
        : backend.write(call.caller(), () -> execute(keyspace, call, request));
  }

  /** Even a write that changes nothing tells what is stored, so the leadership is confirmed. */
  Keyspace leading() {
    Keyspace keyspace = keyspaces.current();
    if (!node.isLeader() || !node.awaitCurrent() || !keyspace.store().isLeading()) {
      throw EtcdError.NO_LEADER.exception();
    }
    return initialized(keyspace);
  }

  private static Message execute(Keyspace keyspace, Call call, Message request) {
    return switch (request) {
      case PutRequest put -> keyspace.put(put, call);
      case TxnRequest txn -> keyspace.writeTxn(txn, call);
      case DeleteRangeRequest delete -> keyspace.deleteRange(delete, call);
      case CompactionRequest compaction -> keyspace.compact(compaction, call);
      case LeaseGrantRequest grant -> keyspace.leases().grant(grant, call);
      case LeaseRevokeRequest revoke -> keyspace.leases().revoke(revoke, call);
      case LeaseKeepAliveRequest keepAlive -> keyspace.keepAlive(keepAlive, call);
      case LeaseTimeToLiveRequest timeToLive -> keyspace.leases().timeToLive(timeToLive, call);
      case LeaseLeasesRequest _ -> keyspace.leases().list(call);
      case ImportRequest keys -> keyspace.importKeys(keys, call);
      default -> throw EtcdException.malformed("This request cannot be forwarded to the leader.");
    };
  }

  /**
   * Returns a keyspace whose newest revision a watch can start at. Throws {@link
   * EtcdError#NO_LEADER} until it is initialized: its revision may be 0, or from before a restore.
   */
  private Keyspace initialized(Keyspace keyspace) {
    SessionStore store = keyspace.store();
    if (needsState(store)) {
      try {
        if (node.isLeader()) {
          keyspace.writeStateIf(() -> needsState(store));
        } else if (peers.requestState()) {
          var _ = node.awaitCurrent();
        }
      } catch (EtcdException e) {
        if (!store.isInitialized()) { // otherwise a store that takes no writes still serves reads
          throw e;
        }
      }
    }
    if (!store.isInitialized()) {
      throw EtcdError.NO_LEADER.exception();
    }
    return keyspace;
  }

  private static boolean needsState(SessionStore store) {
    return !store.isInitialized() || store.isNewestTrimmed();
  }

  private static <T> T retry(Call call, Supplier<T> attempt) {
    long startedNanos = System.nanoTime();
    while (true) {
      call.heap().reset();
      try {
        return attempt.get();
      } catch (EtcdException e) {
        if (!e.isRefusedForNow() || System.nanoTime() - startedNanos > LEADER_TIMEOUT_NANOS) {
          throw e;
        }
      }
      call.pause();
    }
  }
}
