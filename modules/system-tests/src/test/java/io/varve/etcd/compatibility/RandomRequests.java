package io.varve.etcd.compatibility;

import static io.varve.etcd.compatibility.Messages.bytes;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.Compare;
import io.varve.etcd.api.DeleteRangeRequest;
import io.varve.etcd.api.PutRequest;
import io.varve.etcd.api.RangeRequest;
import io.varve.etcd.api.RequestOp;
import io.varve.etcd.api.TxnRequest;
import io.varve.etcd.api.WatchCreateRequest;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** Draws requests over few keys, values and leases, so that they meet. Some are invalid. */
final class RandomRequests {
  private static final List<String> KEYS =
      List.of(
          "\0",
          "\0\0",
          "\1",
          "/",
          "/registry/a",
          "/registry/b",
          "a",
          "a\0",
          "a\0\0",
          "a/",
          "a/b",
          "a/c",
          "a0",
          "aÿ",
          "aÿÿ",
          "b",
          "b c%2F",
          "k/a",
          "l/",
          "state",
          "z".repeat(600),
          "\177",
          "\200",
          "Ã(",
          "ÿ",
          "ÿÿ");
  private static final List<String> VALUES = List.of("", "\0", "1", "10", "2", "v", "\200", "ÿ");
  private static final List<Long> LEASES =
      List.of(1L, 2L, 255L, 1L << 40, -1L, -77L, Long.MAX_VALUE, Long.MIN_VALUE);
  private static final int UNKNOWN_ENUM = 9;
  private static final int MAX_TXN_OPS = 128;

  private final RandomGenerator random;
  private final LongSupplier newestRank;

  RandomRequests(RandomGenerator random, LongSupplier newestRank) {
    this.random = random;
    this.newestRank = newestRank;
  }

  boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  ByteString key() {
    return oneIn(150) ? ByteString.EMPTY : bytes(pick(KEYS));
  }

  /** Returns the end of a range: none, all keys, a prefix, the key itself, or any other key. */
  private ByteString end(ByteString key) {
    return switch (random.nextInt(10)) {
      case 0, 1, 2 -> ByteString.EMPTY;
      case 3, 4 -> bytes("\0");
      case 5 -> key.concat(bytes("ÿ"));
      case 6 -> oneIn(3) ? key : key.concat(bytes("\0"));
      default -> bytes(pick(KEYS));
    };
  }

  ByteString value() {
    return bytes(oneIn(40) ? "x".repeat(random.nextInt(20_000)) : pick(VALUES));
  }

  long lease() {
    return pick(LEASES);
  }

  /** Returns a rank: mostly a recent one, and sometimes an old, future or negative one. */
  long rank() {
    long newest = newestRank.getAsLong();
    return switch (random.nextInt(20)) {
      case 0 -> pick(List.of(0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE));
      case 1 -> newest + random.nextInt(1, 3);
      case 2 -> random.nextLong(newest) + 1;
      case 3, 4, 5 -> newest;
      default -> Math.max(1, newest - random.nextInt(40));
    };
  }

  private long rankOrNone(int oneIn) {
    return oneIn(oneIn) ? rank() : 0;
  }

  private int enumValue(int count) {
    return oneIn(100) ? pick(List.of(UNKNOWN_ENUM, -1)) : random.nextInt(count);
  }

  RangeRequest range() {
    ByteString key = key();
    return RangeRequest.newBuilder()
        .setKey(key)
        .setRangeEnd(end(key))
        .setLimit(oneIn(2) ? 0 : pick(List.of(1L, 1L, 2L, 3L, 7L, -1L, Long.MAX_VALUE - 1)))
        .setRevision(rankOrNone(4))
        // Deliberate: only valid sort options, since etcd 3.5.16 lacks the error for others.
        .setSortOrderValue(oneIn(2) ? 0 : random.nextInt(3))
        .setSortTargetValue(oneIn(2) ? 0 : random.nextInt(5))
        .setSerializable(oneIn(4))
        .setKeysOnly(oneIn(5))
        .setCountOnly(oneIn(8))
        .setMinModRevision(rankOrNone(10))
        .setMaxModRevision(rankOrNone(10))
        .setMinCreateRevision(rankOrNone(10))
        .setMaxCreateRevision(rankOrNone(10))
        .build();
  }

  PutRequest put() {
    boolean ignoresValue = oneIn(12);
    boolean ignoresLease = oneIn(12);
    return PutRequest.newBuilder()
        .setKey(key())
        .setValue(ignoresValue && !oneIn(10) ? ByteString.EMPTY : value())
        .setLease(oneIn(ignoresLease ? 10 : 4) ? lease() : 0)
        .setPrevKv(oneIn(2))
        .setIgnoreValue(ignoresValue)
        .setIgnoreLease(ignoresLease)
        .build();
  }

  DeleteRangeRequest delete() {
    ByteString key = key();
    return DeleteRangeRequest.newBuilder()
        .setKey(key)
        .setRangeEnd(oneIn(2) ? ByteString.EMPTY : end(key))
        .setPrevKv(oneIn(2))
        .build();
  }

  TxnRequest txn() {
    while (true) {
      TxnRequest txn = txn(0);
      if (!Differences.hidesDuplicate(txn)) {
        return txn;
      }
    }
  }

  private TxnRequest txn(int depth) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addCompare(compare());
    }
    for (int i = random.nextInt(5 - depth); i > 0; i--) {
      txn.addSuccess(operation(depth));
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      txn.addFailure(operation(depth));
    }
    if (oneIn(60)) {
      // Nested transactions share the limit with those around them.
      int count = MAX_TXN_OPS - random.nextInt(8);
      var read = RangeRequest.newBuilder().setKey(key()).setCountOnly(true);
      List<RequestOp> reads =
          Collections.nCopies(count, RequestOp.newBuilder().setRequestRange(read).build());
      switch (random.nextInt(3)) {
        case 0 -> txn.addAllCompare(Collections.nCopies(count, compare()));
        case 1 -> txn.addAllSuccess(reads);
        default -> txn.addAllFailure(reads);
      }
    }
    return txn.build();
  }

  private RequestOp operation(int depth) {
    RequestOp.Builder operation = RequestOp.newBuilder();
    if (oneIn(300)) {
      return operation.build();
    }
    return switch (random.nextInt(depth < 3 ? 10 : 8)) {
      case 0, 1, 2 -> operation.setRequestRange(range()).build();
      case 3, 4, 5, 6 -> operation.setRequestPut(put()).build();
      case 7 -> operation.setRequestDeleteRange(delete()).build();
      default -> operation.setRequestTxn(txn(depth + 1)).build();
    };
  }

  private Compare compare() {
    ByteString key = key();
    int target = enumValue(5);
    Compare.Builder compare =
        Compare.newBuilder()
            .setKey(key)
            .setRangeEnd(oneIn(4) ? end(key) : ByteString.EMPTY)
            .setResultValue(enumValue(4))
            .setTargetValue(target);
    switch (oneIn(15) ? random.nextInt(6) : target) {
      case 0 -> compare.setVersion(random.nextInt(-1, 4));
      case 1 -> compare.setCreateRevision(rankOrNone(2));
      case 2 -> compare.setModRevision(rankOrNone(2));
      case 3 -> compare.setValue(value());
      case 4 -> compare.setLease(oneIn(2) ? 0 : lease());
      default -> compare.clearTargetUnion();
    }
    return compare.build();
  }

  /** Returns a watch from now, the past, the next revision, or one that never comes. */
  WatchCreateRequest watch() {
    ByteString key = oneIn(20) ? ByteString.EMPTY : key();
    long start = rankOrNone(3);
    WatchCreateRequest.Builder watch =
        WatchCreateRequest.newBuilder()
            .setKey(key)
            .setRangeEnd(end(key))
            // Only the next of the future ranks has a known revision.
            .setStartRevision(
                start > newestRank.getAsLong() + 1 ? Long.MAX_VALUE : Math.max(0, start))
            .setProgressNotify(oneIn(4))
            .setPrevKv(oneIn(2))
            .setWatchId(oneIn(3) ? random.nextInt(1, 30) : 0)
            .setFragment(oneIn(4));
    while (oneIn(4)) {
      watch.addFiltersValue(oneIn(10) ? UNKNOWN_ENUM : random.nextInt(2));
    }
    return watch.build();
  }
}
