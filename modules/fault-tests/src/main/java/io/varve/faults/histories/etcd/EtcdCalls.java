package io.varve.faults.histories.etcd;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.Compare;
import io.varve.etcd.api.DeleteRangeRequest;
import io.varve.etcd.api.KVGrpc.KVBlockingStub;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RequestOp;
import io.varve.etcd.api.ResponseHeader;
import io.varve.etcd.api.ResponseOp;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Builds and sends the calls that an {@link EtcdHistory} can check. Thread-safe. */
public final class EtcdCalls {
  private static final int LARGE_ONE_IN = 16;
  private static final String PADDING = "x".repeat(2000);

  private final AtomicLong values = new AtomicLong();

  /** Returns the end of the range of a prefix. */
  static ByteString end(String prefix) {
    return ByteString.copyFromUtf8(prefix + '~');
  }

  public static RequestOp get(String key) {
    return RequestOp.newBuilder()
        .setRequestRange(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }

  public static RequestOp list(String prefix) {
    RequestOp.Builder list = get(prefix).toBuilder();
    list.getRequestRangeBuilder().setRangeEnd(end(prefix));
    return list.build();
  }

  /** Returns a put of a value that is unique, and now and then larger than a packet. */
  public RequestOp put(String key, long lease) {
    long id = values.incrementAndGet();
    String value = id + (id % LARGE_ONE_IN == 0 ? PADDING : "");
    return RequestOp.newBuilder()
        .setRequestPut(
            PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(lease)
                .setPrevKv(true))
        .build();
  }

  public static RequestOp delete(String key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(
            DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setPrevKv(true))
        .build();
  }

  public static Compare unchanged(String key, long modRevision) {
    return Compare.newBuilder()
        .setTarget(Compare.CompareTarget.MOD)
        .setKey(ByteString.copyFromUtf8(key))
        .setModRevision(modRevision)
        .build();
  }

  public static TxnRequest.Builder txn(RequestOp... operations) {
    return TxnRequest.newBuilder().addAllSuccess(List.of(operations));
  }

  /** Sends a transaction; one of a single operation as a {@code Range} or a {@code Put}. */
  public static TxnResponse send(KVBlockingStub kv, TxnRequest request) {
    if (request.getCompareCount() > 0 || request.getSuccessCount() > 1) {
      return kv.txn(request);
    }
    RequestOp only = request.getSuccess(0);
    ResponseOp.Builder result = ResponseOp.newBuilder();
    ResponseHeader header =
        only.hasRequestPut()
            ? result.setResponsePut(kv.put(only.getRequestPut())).getResponsePut().getHeader()
            : result
                .setResponseRange(kv.range(only.getRequestRange()))
                .getResponseRange()
                .getHeader();
    return TxnResponse.newBuilder()
        .setHeader(header)
        .setSucceeded(true)
        .addResponses(result)
        .build();
  }
}
