package io.varve.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.varve.etcd.backend.Lease;
import io.varve.etcd.backend.Store;
import io.varve.etcd.backend.Transaction;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LeasesTest {
  private static final int KEY_BYTES = 4096;

  /** A commit may take a quarter of this, which fits the deletes of two keys but not of three. */
  private static final long MAX_HEAP_BYTES = 4 * 5 * KEY_BYTES;

  private final AtomicLong nanos = new AtomicLong();
  private final LeaseDeadlines deadlines = new LeaseDeadlines(nanos::get);
  private int unawaited;
  private int mostUnawaited;

  @Test
  void expireOverdue_boundsTheBytesOfTheCommitsThatShareASync() {
    Store store = fake(Store.class, (_, _, _) -> transactionWithOneKeyPerLease());
    Leases leases = new Leases(store, new Writer(store), deadlines, MAX_HEAP_BYTES);
    LongStream.rangeClosed(1, 10).forEach(id -> deadlines.start(new Lease(id, 2, "")));
    nanos.addAndGet(Duration.ofSeconds(3).toNanos());

    while (leases.hasOverdue()) {
      leases.expireOverdue();
    }

    assertThat(mostUnawaited).isEqualTo(3);
    assertThat(deadlines.ids()).isEmpty();
  }

  @SuppressWarnings("unchecked") // the parameter of forEachKeyOfLease has this type
  private Transaction transactionWithOneKeyPerLease() {
    return fake(
        Transaction.class,
        (_, method, arguments) ->
            switch (method.getName()) {
              case "forEachKeyOfLease" ->
                  ((Predicate<ByteString>) arguments[1])
                      .test(ByteString.copyFrom(new byte[KEY_BYTES]));
              case "commit" -> order();
              default -> true; // the other methods that are called return nothing
            });
  }

  private LongSupplier order() {
    unawaited++;
    mostUnawaited = Math.max(mostUnawaited, unawaited);
    return () -> {
      unawaited--;
      return 1;
    };
  }

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
