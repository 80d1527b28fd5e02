package io.varve.etcd.backend;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.KeyValue;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The keys and leases at one revision. It must be closed. Used by one thread at a time. */
public interface Snapshot extends AutoCloseable {
  /** The {@link #compactedRevision} of a store that was never compacted, as in etcd. */
  long NEVER_COMPACTED = -1;

  /** The most entries that are read on the calling thread; a larger page uses a pool. */
  int SMALL_PAGE = 128;

  long revision();

  @Nullable KeyValue get(ByteString key);

  /**
   * Returns the first entries of {@code keys}: at most {@code limit}, and fewer if they are large.
   */
  Page scan(KeyInterval keys, int limit, boolean isDescending);

  /** Counts keys in steps; {@code betweenSteps} may throw to end that. */
  long count(KeyInterval keys, Runnable betweenSteps);

  /** The revision of the last compaction up to this one. */
  long compactedRevision();

  boolean hasLease(long id);

  /** Returns a lease, or null if it does not exist. */
  @Nullable Lease lease(long id);

  void forEachLease(Consumer<Lease> action);

  /** Passes the keys of a lease to {@code action} in their order, until it returns false. */
  void forEachKeyOfLease(long id, Predicate<ByteString> action);

  @Override
  void close();

  /**
   * A part of a scan.
   *
   * @param hasMore whether keys follow; then {@code entries} is not empty
   */
  record Page(List<KeyValue> entries, boolean hasMore) {}
}
