package io.varve.etcd.kv;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.model.Allocation;
import io.varve.etcd.model.EtcdError;

/** Counts the heap that one request takes for its results and changes. Used by one thread. */
public final class HeapMeter {
  /** The objects around the bytes of an entry. */
  private static final int ENTRY_BYTES = 200;

  /** So much needs no allocation, and allocations grow by at least as much. */
  private static final int STEP_BYTES = 64 << 10;

  private final Allocation allocation;
  private final long maxBytes;
  private long usedBytes;
  private long allocatedBytes;

  /** Takes up to {@code maxBytes} from {@code allocation}. */
  public HeapMeter(Allocation allocation, long maxBytes) {
    this.allocation = allocation;
    this.maxBytes = maxBytes;
  }

  /** Returns the heap that an entry of so many bytes takes. */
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

  /** Counts the change of a key. Throws {@link EtcdError#REQUEST_TOO_LARGE}. */
  void addChange(ByteString key) {
    add(ofEntry(2 * key.size()), EtcdError.REQUEST_TOO_LARGE);
  }

  /** Counts bytes. Throws {@code beyondLimit}, and {@link EtcdError#TOO_MANY_REQUESTS}. */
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

  /** Gives back all bytes, for the next request of the same call. */
  public void reset() {
    if (allocatedBytes > 0) {
      allocation.remove(allocatedBytes);
    }
    allocatedBytes = 0;
    usedBytes = 0;
  }
}
