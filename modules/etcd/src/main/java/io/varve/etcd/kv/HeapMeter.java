package io.varve.etcd.kv;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.EtcdError;

/** Counts the heap that one request uses for its results and changes. Used by one thread. */
public final class HeapMeter {
  /** The heap overhead of the objects that wrap the bytes of an entry. */
  private static final int ENTRY_BYTES = 200;

  /**
   * The heap that a request may use without reserving it, and the minimum size of a reservation.
   */
  private static final int STEP_BYTES = 64 << 10;

  private final Allocation allocation;
  private final long maxBytes;
  private long usedBytes;
  private long allocatedBytes;

  /** Creates a meter that reserves at most {@code maxBytes} from {@code allocation}. */
  public HeapMeter(Allocation allocation, long maxBytes) {
    this.allocation = allocation;
    this.maxBytes = maxBytes;
  }

  /** Returns the heap that an entry with {@code bytes} bytes of data uses. */
  public static long ofEntry(int bytes) {
    return (long) ENTRY_BYTES + bytes;
  }

  /** Counts a part of the response. Throws {@link EtcdError#RESPONSE_TOO_LARGE}. */
  void addResult(KeyValue entry) {
    add(ofEntry(entry.getSerializedSize()), EtcdError.RESPONSE_TOO_LARGE);
  }

  void removeResult(KeyValue entry) {
    usedBytes -= ofEntry(entry.getSerializedSize());
  }

  /** Whether a response that may end early should do so, to leave heap for other requests. */
  boolean isPageFull() {
    return usedBytes > maxBytes / 4;
  }

  /** Counts the change of a key. Throws {@link EtcdError#REQUEST_TOO_LARGE}. */
  void addChange(ByteString key) {
    add(ofEntry(2 * key.size()), EtcdError.REQUEST_TOO_LARGE);
  }

  /**
   * Counts bytes. Throws {@code beyondLimit} if the request exceeds its own limit, and {@link
   * EtcdError#TOO_MANY_REQUESTS} if the shared heap is used up.
   */
  public void add(long bytes, EtcdError beyondLimit) {
    usedBytes += bytes;
    if (usedBytes > maxBytes) {
      throw beyondLimit.exception();
    }
    if (usedBytes > allocatedBytes + STEP_BYTES) {
      if (!allocation.tryAdd(usedBytes - allocatedBytes)) {
        throw EtcdError.TOO_MANY_REQUESTS.exception();
      }
      allocatedBytes = usedBytes;
    }
  }

  /** Releases all counted bytes, so that the next request of the same call starts at zero. */
  public void reset() {
    if (allocatedBytes > 0) {
      allocation.remove(allocatedBytes);
    }
    allocatedBytes = 0;
    usedBytes = 0;
  }
}
