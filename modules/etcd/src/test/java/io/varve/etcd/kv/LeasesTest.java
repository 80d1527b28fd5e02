package io.varve.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.server.TestBackend;
import io.varve.etcd.store.Lease;
import io.varve.etcd.store.SessionStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeasesTest {
  private static final int KEY_BYTES = 4000;

  /** A commit may take a quarter of this, which fits the deletes of two keys but not of three. */
  private static final long MAX_HEAP_BYTES = 4 * 5 * KEY_BYTES;

  private final AtomicLong nanos = new AtomicLong();

  @Test
  void expireOverdue_largeKeys_boundsTheBytesPerSync(@TempDir Path directory) {
    try (var backend = new TestBackend(directory)) {
      SessionStore store = backend.store();
      var writer = new Writer(store);
      var leases = new Leases(store, writer, nanos::get, MAX_HEAP_BYTES);
      LongStream.rangeClosed(1, 10).forEach(id -> leases.start(grantWithOneKey(writer, id)));
      nanos.addAndGet(Duration.ofSeconds(3).toNanos());

      List<Integer> left = new ArrayList<>();
      while (leases.hasOverdue()) {
        leases.expireOverdue();
        left.add(leases.count());
      }

      assertThat(left).containsExactly(7, 4, 1, 0);
    }
  }

  private static Lease grantWithOneKey(Writer writer, long id) {
    var lease = new Lease(id, 2, "");
    ByteString key = ByteString.copyFrom(ByteBuffer.allocate(KEY_BYTES).putLong(id).array());
    var _ =
        writer.write(
            "",
            transaction -> {
              transaction.putLease(lease);
              transaction.put(
                  KeyValue.newBuilder().setKey(key).setLease(id).setVersion(1).build(), 0);
              return true;
            });
    return lease;
  }
}
