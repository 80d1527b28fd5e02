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
import io.varve.etcd.node.LeaderCalls;
import io.varve.etcd.node.Node;
import io.varve.etcd.store.SessionStore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Routes each request for keys and leases to a node that can execute it. A read runs on this node
 * after its store has caught up, and every other request runs on the leader. A request that was
 * certainly not executed is retried for a few seconds, because etcd's clients do not repeat writes.
 * Thread-safe.
 */
final class Router {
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

  /** Returns the store of this node once it is initialized, even if the store is behind. */
  SessionStore localStore(Call call) {
    return retry(call, () -> initialized(keyspaces.current()).store());
  }

  private <T> T read(Call call, boolean isSerializable, Function<Keyspace, T> work) {
    return retry(
        call,
        () -> {
          if (!(isSerializable && node.servesLocalReads()) && !node.awaitCurrent()) {
            throw EtcdError.NO_LEADER.exception();
          }
          Keyspace keyspace = initialized(keyspaces.current());
          return backend.read(call.caller(), () -> work.apply(keyspace));
        });
  }

  /** Executes a request on the leader. The request must have passed {@link RequestCheck}. */
  Message onLeader(Call call, Method method, Message request) {
    if (method != Method.IMPORT && request.getSerializedSize() > maxRequestBytes) {
      throw EtcdError.REQUEST_TOO_LARGE.exception();
    }
    return retry(
        call,
        () -> node.isLeader() ? asLeader(call, request) : peers.forward(call, method, request));
  }

  /**
   * Executes a request on this node. Throws {@link EtcdError#NO_LEADER} if it is not the leader.
   */
  Message asLeader(Call call, Message request) {
    Keyspace keyspace = leading();
    return request instanceof LeaseKeepAliveRequest // leases must outlast a stall of writes
        ? execute(keyspace, call, request)
        : backend.write(call.caller(), () -> execute(keyspace, call, request));
  }

  /**
   * Returns the keyspace after confirming that this node is the leader. The confirmation is needed
   * because even a write that changes nothing reveals stored data.
   */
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
   * Returns a keyspace at whose newest revision a watch can start. Throws {@link
   * EtcdError#NO_LEADER} until the keyspace is initialized, because until then its revision may be
   * 0 or may predate a restore.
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
    return LeaderCalls.retry(
        () -> {
          call.heap().reset();
          return attempt.get();
        },
        call::pause);
  }
}
