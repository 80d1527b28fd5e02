package io.varve.etcd.compatibility;

import static com.google.protobuf.ByteString.unsignedLexicographicalComparator;
import static java.util.Comparator.comparingLong;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.varve.etcd.api.DeleteRangeRequest;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.api.LeaseLeasesResponse;
import io.varve.etcd.api.LeaseStatus;
import io.varve.etcd.api.LeaseTimeToLiveResponse;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RangeRequest.SortOrder;
import io.varve.etcd.api.RangeRequest.SortTarget;
import io.varve.etcd.api.RangeResponse;
import io.varve.etcd.api.RequestOp;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import java.util.List;
import java.util.stream.Stream;

/**
 * Removes what the comparison leaves out: Varve's deliberate differences, and results that differ
 * between two runs of etcd. Other places that do so have a comment that begins with "Deliberate".
 */
final class Differences {
  /** Go sorts up to this many elements by insertion, which keeps the order of equal ones. */
  private static final int MAX_STABLE_SORT = 12;

  private Differences() {}

  /**
   * Returns the request that etcd gets. Deliberate: with a sort target and no order, etcd applies
   * the limit before it sorts. Varve sorts first, as etcd does with the order {@code ASCEND}.
   */
  static <M extends Message> M forReference(M request) {
    return Messages.rewriteAll(
        request,
        message ->
            message instanceof RangeRequest range
                    && range.getSortOrder() == SortOrder.NONE
                    && range.getSortTarget() != SortTarget.KEY
                    && range.getLimit() > 0
                ? range.toBuilder().setSortOrder(SortOrder.ASCEND).build()
                : message);
  }

  /**
   * Tells whether a branch puts a key and deletes it in a way that etcd may overlook: by a delete
   * to the end, or in two nested transactions. Deliberate: Varve refuses such a branch if the put
   * comes first.
   */
  static boolean hidesDuplicate(TxnRequest txn) {
    return hidesDuplicate(txn.getSuccessList()) || hidesDuplicate(txn.getFailureList());
  }

  private static boolean hidesDuplicate(List<RequestOp> branch) {
    for (RequestOp first : branch) {
      if (first.hasRequestTxn() && hidesDuplicate(first.getRequestTxn())) {
        return true;
      }
      for (RequestOp second : branch) {
        boolean areNested = first.hasRequestTxn() && second.hasRequestTxn();
        if (!first.equals(second) && deletesPut(first, second, areNested)) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean deletesPut(RequestOp puts, RequestOp deletes, boolean areNested) {
    List<ByteString> keys =
        leaves(puts)
            .filter(RequestOp::hasRequestPut)
            .map(put -> put.getRequestPut().getKey())
            .toList();
    return leaves(deletes)
        .filter(RequestOp::hasRequestDeleteRange)
        .map(RequestOp::getRequestDeleteRange)
        .filter(delete -> areNested || isToTheEnd(delete))
        .anyMatch(delete -> keys.stream().anyMatch(key -> contains(delete, key)));
  }

  private static Stream<RequestOp> leaves(RequestOp operation) {
    TxnRequest txn = operation.getRequestTxn();
    return operation.hasRequestTxn()
        ? Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
            .flatMap(Differences::leaves)
        : Stream.of(operation);
  }

  private static boolean isToTheEnd(DeleteRangeRequest delete) {
    return delete.getRangeEnd().equals(Messages.bytes("\0"));
  }

  private static boolean contains(DeleteRangeRequest delete, ByteString key) {
    var order = unsignedLexicographicalComparator();
    return delete.getRangeEnd().isEmpty()
        ? key.equals(delete.getKey())
        : order.compare(delete.getKey(), key) <= 0
            && (isToTheEnd(delete) || order.compare(key, delete.getRangeEnd()) < 0);
  }

  /** Removes from a response what depends on the clock, or on an order that etcd leaves open. */
  static Message withoutChance(Message request, Message response) {
    return switch (response) {
      case RangeResponse range -> withoutTies((RangeRequest) request, range);
      case TxnResponse txn -> withoutTies((TxnRequest) request, txn);
      case LeaseTimeToLiveResponse lease ->
          lease.toBuilder()
              .setTTL(isRunning(lease) ? lease.getGrantedTTL() : lease.getTTL())
              .clearKeys()
              .addAllKeys(
                  lease.getKeysList().stream().sorted(unsignedLexicographicalComparator()).toList())
              .build();
      case LeaseLeasesResponse list ->
          list.toBuilder()
              .clearLeases()
              .addAllLeases(
                  list.getLeasesList().stream().sorted(comparingLong(LeaseStatus::getID)).toList())
              .build();
      default -> response;
    };
  }

  /** Tells whether less than an hour of the lease has passed. */
  private static boolean isRunning(LeaseTimeToLiveResponse lease) {
    long passed = lease.getGrantedTTL() - lease.getTTL();
    return lease.getTTL() > 0 && passed >= 0 && passed < 3600;
  }

  private static TxnResponse withoutTies(TxnRequest request, TxnResponse response) {
    List<RequestOp> branch =
        response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
    TxnResponse.Builder result = response.toBuilder();
    for (int i = 0; i < Math.min(branch.size(), response.getResponsesCount()); i++) {
      var each = result.getResponsesBuilder(i);
      if (each.hasResponseRange()) {
        each.setResponseRange(
            withoutTies(branch.get(i).getRequestRange(), each.getResponseRange()));
      } else if (each.hasResponseTxn()) {
        each.setResponseTxn(withoutTies(branch.get(i).getRequestTxn(), each.getResponseTxn()));
      }
    }
    return result.build();
  }

  /** Keeps only the sorted field of a long result, since etcd's sort is not stable. */
  private static RangeResponse withoutTies(RangeRequest request, RangeResponse response) {
    if (request.getSortTarget() == SortTarget.KEY || response.getCount() <= MAX_STABLE_SORT) {
      return response;
    }
    RangeResponse.Builder result = response.toBuilder().clearKvs();
    for (KeyValue kv : response.getKvsList()) {
      switch (request.getSortTarget()) {
        case VERSION -> result.addKvsBuilder().setVersion(kv.getVersion());
        case CREATE -> result.addKvsBuilder().setCreateRevision(kv.getCreateRevision());
        case MOD -> result.addKvsBuilder().setModRevision(kv.getModRevision());
        default -> result.addKvsBuilder().setValue(kv.getValue());
      }
    }
    return result.build();
  }
}
