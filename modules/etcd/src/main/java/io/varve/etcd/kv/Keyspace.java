package io.varve.etcd.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.varve.etcd.api.CompactionRequest;
import io.varve.etcd.api.CompactionResponse;
import io.varve.etcd.api.Compare;
import io.varve.etcd.api.DeleteRangeRequest;
import io.varve.etcd.api.DeleteRangeResponse;
import io.varve.etcd.api.ImportRequest;
import io.varve.etcd.api.ImportResponse;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.LeaseKeepAliveRequest;
import io.varve.etcd.api.LeaseKeepAliveResponse;
import io.varve.etcd.api.LeaseRevokeRequest;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.PutResponse;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RangeResponse;
import io.varve.etcd.api.RequestOp;
import io.varve.etcd.api.ResignRequest;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import io.varve.etcd.api.UnlockRequest;
import io.varve.etcd.model.Caller;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.EtcdException;
import io.varve.etcd.model.KeyInterval;
import io.varve.etcd.store.Lease;
import io.varve.etcd.store.RowSnapshot;
import io.varve.etcd.store.RowTransaction;
import io.varve.etcd.store.SessionStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Authorizes and executes requests on one session of the store. Requests must have passed {@link
 * RequestCheck}, and a request that writes requires this node to be the leader. Thread-safe.
 */
public final class Keyspace {
  /** The highest revision of an imported etcd. Half of the store's revisions stay available. */
  private static final long MAX_IMPORTED_REVISION = 1L << 52;

  private final SessionStore store;
  private final Writer writer;
  private final CountCache counts = new CountCache();
  private final Leases leases;
  private volatile boolean hasDeadlines;

  /** Creates a keyspace whose leases may use at most {@code maxLeaseBytes} of heap. */
  public Keyspace(SessionStore store, LongSupplier nanoTime, long maxLeaseBytes) {
    this.store = store;
    this.writer = new Writer(store);
    this.leases = new Leases(store, writer, nanoTime, maxLeaseBytes);
  }

  public SessionStore store() {
    return store;
  }

  /**
   * Returns the leases. The first call restarts the full TTL of every lease. The deadlines never
   * outlive the leader's term, because a former leader reopens its store before it becomes a
   * follower. Throws {@link EtcdError#NO_LEADER}.
   */
  public Leases leases() {
    if (!store.isLeading()) {
      throw EtcdError.NO_LEADER.exception();
    }
    if (!hasDeadlines) {
      var _ = writer.write("", this::startDeadlines);
    }
    return leases;
  }

  private boolean startDeadlines(RowTransaction transaction) {
    if (!hasDeadlines) {
      transaction.forEachLease(leases::start);
      hasDeadlines = true;
    }
    return true;
  }

  /** Returns the number of leases, or 0 if this node is not the leader. */
  public int leaseCount() {
    return leases.count();
  }

  /**
   * Commits {@link RowTransaction#writeState} if {@code isNeeded} still holds when the transaction
   * begins.
   */
  public void writeStateIf(BooleanSupplier isNeeded) {
    var _ =
        writer.write(
            "",
            transaction -> {
              if (isNeeded.getAsBoolean()) {
                transaction.writeState();
              }
              return true;
            });
  }

  public RangeResponse range(RangeRequest request, RequestContext context) {
    context.caller().requireRead(KeyInterval.of(request.getKey(), request.getRangeEnd()));
    try (RowSnapshot snapshot = store.snapshot()) {
      return execution(snapshot, context)
          .range(request, false)
          .setHeader(context.header(snapshot.revision()))
          .build();
    }
  }

  public PutResponse put(PutRequest request, RequestContext context) {
    prepare(List.of(RequestOp.newBuilder().setRequestPut(request).build()), context.caller());
    var put =
        writer.write(
            context.caller().author(), snapshot -> execution(snapshot, context).put(request));
    return put.result().setHeader(context.header(put.revision())).build();
  }

  public DeleteRangeResponse deleteRange(DeleteRangeRequest request, RequestContext context) {
    prepare(
        List.of(RequestOp.newBuilder().setRequestDeleteRange(request).build()), context.caller());
    var deleted =
        writer.write(
            context.caller().author(),
            snapshot -> execution(snapshot, context).deleteRange(request));
    return deleted.result().setHeader(context.header(deleted.revision())).build();
  }

  /** Executes a transaction for which {@link RequestCheck#isReadOnly} holds. Works on any node. */
  public TxnResponse readTxn(TxnRequest request, RequestContext context) {
    try (RowSnapshot snapshot = store.snapshot()) {
      prepare(request, snapshot, context.caller());
      return execution(snapshot, context)
          .txn(request)
          .setHeader(context.header(snapshot.revision()))
          .build();
    }
  }

  public TxnResponse writeTxn(TxnRequest request, RequestContext context) {
    record Executed(TxnResponse.Builder response, long pendingRevision) {}
    prepare(List.of(RequestOp.newBuilder().setRequestTxn(request).build()), context.caller());
    Writer.Committed<Executed> txn =
        writer.write(
            context.caller().author(),
            transaction -> {
              TxnExecution execution = execution(transaction, context);
              return new Executed(execution.txn(request), execution.pendingRevision());
            });
    return new RevisionReplacement(txn.result().pendingRevision(), txn.revision())
        .apply(txn.result().response())
        .setHeader(context.header(txn.revision()))
        .build();
  }

  private TxnExecution execution(RowSnapshot snapshot, RequestContext context) {
    return new TxnExecution(store, snapshot, counts, context);
  }

  /**
   * Authorizes operations, including both branches of a transaction. Also loads the single keys of
   * the operations into the cache, so that other writers do not have to wait while this request
   * reads from disk.
   */
  private void prepare(List<RequestOp> operations, Caller caller) {
    try (RowSnapshot snapshot = store.snapshot()) {
      operations.forEach(operation -> prepare(operation, snapshot, caller));
    }
  }

  private static void prepare(TxnRequest txn, RowSnapshot snapshot, Caller caller) {
    for (Compare compare : txn.getCompareList()) {
      KeyInterval keys = KeyInterval.of(compare.getKey(), compare.getRangeEnd());
      caller.requireRead(keys);
      prefetch(keys, snapshot);
    }
    txn.getSuccessList().forEach(operation -> prepare(operation, snapshot, caller));
    txn.getFailureList().forEach(operation -> prepare(operation, snapshot, caller));
  }

  private static void prepare(RequestOp operation, RowSnapshot snapshot, Caller caller) {
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> {
        RangeRequest range = operation.getRequestRange();
        caller.requireRead(KeyInterval.of(range.getKey(), range.getRangeEnd()));
      }
      case REQUEST_PUT -> {
        PutRequest put = operation.getRequestPut();
        caller.requireWrite(KeyInterval.single(put.getKey()));
        LeaseAccess.requireControl(snapshot, put.getLease(), caller);
        var _ = snapshot.get(put.getKey());
      }
      case REQUEST_DELETE_RANGE -> {
        DeleteRangeRequest delete = operation.getRequestDeleteRange();
        KeyInterval keys = KeyInterval.of(delete.getKey(), delete.getRangeEnd());
        caller.requireWrite(keys);
        prefetch(keys, snapshot);
      }
      case REQUEST_TXN -> prepare(operation.getRequestTxn(), snapshot, caller);
      case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
    }
  }

  private static void prefetch(KeyInterval keys, RowSnapshot snapshot) {
    if (keys.isSingle()) {
      var _ = snapshot.get(keys.start());
    }
  }

  /**
   * Whether a request revokes a lease, or only deletes single keys that are attached to leases.
   * etcd's client libraries send such requests to release a lock or to resign. The decision uses
   * the state on this node.
   */
  public boolean isRelease(Message request, Caller caller) {
    return switch (request) {
      case LeaseRevokeRequest _ -> true;
      case UnlockRequest unlock -> isLeased(unlock.getKey(), caller);
      case ResignRequest resign -> isLeased(resign.getLeader().getKey(), caller);
      case DeleteRangeRequest delete ->
          delete.getRangeEnd().isEmpty() && isLeased(delete.getKey(), caller);
      case TxnRequest txn ->
          txn.getSuccessCount() == 1
              && txn.getFailureCount() == 0
              && txn.getCompareList().stream().allMatch(compare -> compare.getRangeEnd().isEmpty())
              && isRelease(txn.getSuccess(0).getRequestDeleteRange(), caller);
      default -> false;
    };
  }

  /** Whether a key has a lease. Checks permissions first, so as not to reveal which keys exist. */
  private boolean isLeased(ByteString key, Caller caller) {
    if (key.isEmpty() || !caller.mayWrite(KeyInterval.single(key))) {
      return false;
    }
    try (RowSnapshot snapshot = store.snapshot()) {
      KeyValue entry = snapshot.get(key);
      return entry != null && entry.getLease() != 0;
    }
  }

  public LeaseKeepAliveResponse keepAlive(LeaseKeepAliveRequest request, RequestContext context) {
    context.caller().requireSomeWrite();
    return LeaseKeepAliveResponse.newBuilder()
        .setID(request.getID())
        .setTTL(leases().renew(request.getID(), context.caller()))
        .setHeader(context.header(store.revision()))
        .build();
  }

  /** Records the compacted revision. The history itself stays until the store prunes it. */
  public CompactionResponse compact(CompactionRequest request, RequestContext context) {
    if (!context.caller().mayWrite(KeyInterval.ALL)) {
      context.caller().requireOperator();
    }
    Function<RowTransaction, Boolean> compact =
        transaction -> {
          if (request.getRevision() <= transaction.compactedRevision()) {
            throw EtcdError.COMPACTED.exception();
          }
          if (request.getRevision() > transaction.revision()) {
            throw EtcdError.FUTURE_REVISION.exception();
          }
          transaction.compact(request.getRevision());
          return true;
        };
    long revision = writer.write(context.caller().author(), compact).revision();
    return CompactionResponse.newBuilder().setHeader(context.header(revision)).build();
  }

  /** Imports the leases and keys of an etcd, in one commit whose revision is above etcd's. */
  public ImportResponse importKeys(ImportRequest request, RequestContext context) {
    context.caller().requireAdmin();
    context.caller().requireWrite(KeyInterval.ALL);
    if (request.getRevision() < 1 || request.getRevision() > MAX_IMPORTED_REVISION) {
      throw EtcdException.malformed("The revision of the source must be 1 to 2^52.");
    }
    Map<Long, Lease> imports = new HashMap<>();
    request
        .getLeasesList()
        .forEach(
            lease -> imports.put(lease.getID(), new Lease(lease.getID(), Leases.ttlOf(lease), "")));
    if (imports.containsKey(0L)) {
      throw EtcdException.malformed("An imported lease must have its id.");
    }
    leases().requireRoom(imports.keySet());
    Function<RowTransaction, Boolean> write =
        transaction -> {
          imports.values().forEach(transaction::putLease);
          Set<ByteString> seen = new TreeSet<>(KeyInterval.ORDER);
          for (KeyValue entry : request.getKvsList()) {
            if (!seen.add(entry.getKey())) {
              throw EtcdError.DUPLICATE_KEY.exception();
            }
            checkImported(entry, request.getRevision());
            importKey(entry, imports.keySet(), transaction);
          }
          transaction.continueAbove(request.getRevision());
          return true;
        };
    var imported =
        writer.order(
            context.caller().author(), write, _ -> imports.values().forEach(leases::start));
    return ImportResponse.newBuilder().setHeader(context.header(imported.get().revision())).build();
  }

  private static void checkImported(KeyValue entry, long revision) {
    if (entry.getKey().isEmpty()) {
      throw EtcdError.EMPTY_KEY.exception();
    }
    if (Math.min(entry.getVersion(), entry.getCreateRevision()) < 1
        || entry.getModRevision() < 0
        || Math.max(entry.getModRevision(), entry.getCreateRevision()) > revision
        || entry.getVersion() > MAX_IMPORTED_REVISION) {
      throw EtcdException.malformed(
          "The version of a key must be between 1 and 2^52, and its revisions must"
              + " be between 1 and the revision of the source.");
    }
  }

  private static void importKey(KeyValue entry, Set<Long> newLeases, RowTransaction transaction) {
    long lease = entry.getLease();
    if (lease != 0 && !newLeases.contains(lease) && !transaction.hasLease(lease)) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    KeyValue previous = transaction.get(entry.getKey());
    transaction.putImported(entry, previous == null ? 0 : previous.getLease());
  }
}
