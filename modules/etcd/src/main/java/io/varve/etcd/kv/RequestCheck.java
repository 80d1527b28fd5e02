package io.varve.etcd.kv;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.DeleteRangeRequest;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RequestOp;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.KeyInterval;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Refuses requests that are invalid regardless of the stored data. It returns the same errors as
 * etcd, and checks in the same order. Immutable.
 *
 * @param maxTxnOps maximum number of compares, and of operations in a branch; a nested transaction
 *     shares this limit with the transactions that enclose it
 */
public record RequestCheck(int maxTxnOps) {
  public void check(RangeRequest range) {
    requireKey(range.getKey());
    if (range.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED) {
      throw EtcdError.INVALID_SORT_OPTION.exception();
    }
  }

  public void check(PutRequest put) {
    requireKey(put.getKey());
    if (put.getIgnoreValue() && !put.getValue().isEmpty()) {
      throw EtcdError.VALUE_PROVIDED.exception();
    }
    if (put.getIgnoreLease() && put.getLease() != 0) {
      throw EtcdError.LEASE_PROVIDED.exception();
    }
  }

  public void check(DeleteRangeRequest delete) {
    requireKey(delete.getKey());
  }

  public void check(TxnRequest txn) {
    check(txn, maxTxnOps);
    var _ = writesOf(txn.getSuccessList());
    var _ = writesOf(txn.getFailureList());
  }

  private void check(TxnRequest txn, int maxOperations) {
    int operations =
        Math.max(txn.getCompareCount(), Math.max(txn.getSuccessCount(), txn.getFailureCount()));
    if (operations > maxOperations) {
      throw EtcdError.TOO_MANY_OPERATIONS.exception();
    }
    txn.getCompareList().forEach(compare -> requireKey(compare.getKey()));
    txn.getSuccessList().forEach(operation -> check(operation, maxOperations - operations));
    txn.getFailureList().forEach(operation -> check(operation, maxOperations - operations));
  }

  private void check(RequestOp operation, int maxOperations) {
    switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> check(operation.getRequestRange());
      case REQUEST_PUT -> check(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> check(operation.getRequestDeleteRange());
      case REQUEST_TXN -> check(operation.getRequestTxn(), maxOperations);
      case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND.exception();
    }
  }

  private static void requireKey(ByteString key) {
    if (key.isEmpty()) {
      throw EtcdError.EMPTY_KEY.exception();
    }
  }

  /** Whether a transaction contains only range requests, in all branches and at any depth. */
  public static boolean isReadOnly(TxnRequest txn) {
    return isEvery(txn, RequestOp::hasRequestRange);
  }

  /** Whether a transaction contains only range requests that accept stale reads from any node. */
  public static boolean isSerializable(TxnRequest txn) {
    return !isEvery(txn, _ -> false)
        && isEvery(txn, operation -> operation.getRequestRange().getSerializable());
  }

  /** Whether all operations pass {@code test}, including the operations of nested transactions. */
  private static boolean isEvery(TxnRequest txn, Predicate<RequestOp> test) {
    for (List<RequestOp> branch : List.of(txn.getSuccessList(), txn.getFailureList())) {
      for (RequestOp each : branch) {
        if (!(each.hasRequestTxn() ? isEvery(each.getRequestTxn(), test) : test.test(each))) {
          return false;
        }
      }
    }
    return true;
  }

  /** Returns the keys that a branch may write. Throws {@link EtcdError#DUPLICATE_KEY}. */
  private static Writes writesOf(List<RequestOp> branch) {
    Writes all = new Writes();
    for (RequestOp operation : branch) {
      DeleteRangeRequest delete = operation.getRequestDeleteRange();
      // etcd lets a put follow a delete "to the end". View refuses the opposite order.
      if (operation.hasRequestDeleteRange() && !delete.getRangeEnd().equals(KeyInterval.ZERO)) {
        all.addDelete(KeyInterval.of(delete.getKey(), delete.getRangeEnd()));
      }
    }
    for (RequestOp operation : branch) {
      if (operation.hasRequestTxn()) {
        all.addEither(
            writesOf(operation.getRequestTxn().getSuccessList()),
            writesOf(operation.getRequestTxn().getFailureList()));
      }
    }
    for (RequestOp operation : branch) {
      if (operation.hasRequestPut()) {
        all.addPut(operation.getRequestPut().getKey());
      }
    }
    return all;
  }

  /** The keys that a branch may put, and the keys that it may delete. */
  private static final class Writes {
    private final Set<ByteString> puts = new TreeSet<>(KeyInterval.ORDER);

    /** The deleted intervals, which are disjoint, as a map from start to end. */
    private final NavigableMap<ByteString, ByteString> deletes = new TreeMap<>(KeyInterval.ORDER);

    void addPut(ByteString key) {
      var deleted = deletes.floorEntry(key);
      if (!puts.add(key) || (deleted != null && isBelow(key, deleted.getValue()))) {
        throw EtcdError.DUPLICATE_KEY.exception();
      }
    }

    void addDelete(KeyInterval keys) {
      ByteString start = keys.start();
      ByteString end = Objects.requireNonNull(keys.end());
      var other = deletes.floorEntry(end);
      while (other != null && !isBelow(other.getValue(), start)) {
        start = isBelow(other.getKey(), start) ? other.getKey() : start;
        end = isBelow(end, other.getValue()) ? other.getValue() : end;
        deletes.remove(other.getKey());
        other = deletes.floorEntry(end);
      }
      deletes.put(start, end);
    }

    /** Adds the two branches of a nested transaction, of which only one runs. */
    void addEither(Writes success, Writes failure) {
      success.puts.addAll(failure.puts);
      success.puts.forEach(this::addPut);
      success.deletes.forEach((start, end) -> addDelete(new KeyInterval(start, end)));
      failure.deletes.forEach((start, end) -> addDelete(new KeyInterval(start, end)));
    }

    private static boolean isBelow(ByteString key, ByteString other) {
      return KeyInterval.ORDER.compare(key, other) < 0;
    }
  }
}
