package io.varve.bench.etcd;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.PutResponse;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.TxnResponse;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/** A set of numbered keys below a prefix, with values that cannot be compressed. */
record Keys(String prefix, long count, int valueBytes) {
  private static final ByteString RANDOM = random(32 << 20);

  /** A prime, so that multiples of it visit all keys in a scattered order. */
  private static final long STRIDE = 15_485_863;

  private static ByteString random(int bytes) {
    byte[] all = new byte[bytes];
    new SplittableRandom(1).nextBytes(all);
    return ByteString.copyFrom(all);
  }

  /** Returns the key of call {@code number}; {@link #count} calls in a row have different keys. */
  ByteString key(long number) {
    return ByteString.copyFromUtf8(prefix + "/" + (1_000_000_000L + number * STRIDE % count));
  }

  ByteString start() {
    return ByteString.copyFromUtf8(prefix + "/");
  }

  ByteString end() {
    return ByteString.copyFromUtf8(prefix + "0");
  }

  PutRequest put(long number) {
    int offset = (int) (number * valueBytes % (RANDOM.size() - valueBytes));
    return PutRequest.newBuilder()
        .setKey(key(number))
        .setValue(RANDOM.substring(offset, offset + valueBytes))
        .build();
  }

  ClosedLoop.Calls puts(Endpoint server) {
    return (_, number, done) ->
        server.kv().put(put(number), ClosedLoop.checking(PutResponse::hasHeader, done));
  }

  /** Writes every key once, many in each transaction. */
  void load(Endpoint server) {
    int perCall = 100;
    var _ =
        ClosedLoop.run(
            8,
            number -> number * perCall < count,
            (_, number, done) -> {
              TxnRequest.Builder txn = TxnRequest.newBuilder();
              LongStream.range(number * perCall, Math.min(count, (number + 1) * perCall))
                  .forEach(i -> txn.addSuccessBuilder().setRequestPut(put(i)));
              server.kv().txn(txn.build(), ClosedLoop.checking(TxnResponse::getSucceeded, done));
            });
  }
}
