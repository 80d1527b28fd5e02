package io.varve.web.limits;

import io.varve.model.LimitErrors;
import io.varve.model.capacity.CallerShare;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.stereotype.Component;

/**
 * Bounds the bytes of bodies and responses that requests hold in the heap, all of them together.
 *
 * <p>Each request has a share, which grows while it reads its body and serializes its response, and
 * ends with the request. Slow clients keep their shares, so when the budget is used up, further
 * requests are refused, except for small ones such as lease renewals. While other requests hold
 * almost nothing, a request may exceed the budget, up to the other limits on its size. An
 * authenticated caller is limited to its {@link CallerShare}, and a tenth of the budget always
 * stays available to other callers.
 */
@Component
public final class ByteBudget {
  /** A request may exceed the budget while other requests hold at most 1/NEARLY_ALONE of it. */
  private static final int NEARLY_ALONE = 16;

  /** A share of up to this size is never refused; the limit on connections bounds their sum. */
  private static final int SMALL_BYTES = 2 << 10;

  /**
   * A request cannot grow while the others of its group hold more than 1/GROUP_PART of the budget.
   */
  private static final int GROUP_PART = 4;

  private final long maxBytes;
  private final Ewma meanHoldTime = new Ewma();
  private final AtomicLong held = new AtomicLong();

  /** The bytes that each authenticated caller holds. Callers without bytes are absent. */
  private final Map<String, Long> byCaller = new ConcurrentHashMap<>();

  /** The bytes by which single requests of authenticated callers exceed 90 % of the budget. */
  private final AtomicLong overdraft = new AtomicLong();

  @Autowired
  ByteBudget(WebLimits limits) {
    this(limits.bytesInFlight());
  }

  /** Bounds all shares together by {@code maxBytes}. */
  public ByteBudget(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Opens a share, which the caller must release. */
  public Share open() {
    return new Share(null);
  }

  /** Opens a share that is {@linkplain Share#chargeTo charged} to a caller. */
  public Share open(String callerId) {
    Share share = open();
    share.chargeTo(callerId);
    return share;
  }

  /** Bytes that all requests may hold. */
  public long maxBytes() {
    return maxBytes;
  }

  /** Bytes that all requests hold now. */
  public long held() {
    return held.get();
  }

  /** The requests of one connection, which all keep their shares if the client does not read. */
  public final class Group {
    private final AtomicLong bytes = new AtomicLong();

    /** Opens a share, which the caller must release. */
    public Share open() {
      return new Share(this);
    }

    /** Whether these requests hold half of what they may hold. */
    public boolean isHalfFull() {
      return bytes.get() > maxBytes / GROUP_PART / 2;
    }
  }

  /** The share of one request. Used by one thread at a time. */
  public final class Share {
    private final long startedNanos = System.nanoTime();
    private final @Nullable Group group;
    private String callerId = "";
    private long bytes;

    private Share(@Nullable Group group) {
      this.group = group;
    }

    /** Charges this share, including its current bytes, to the caller with this id. */
    public void chargeTo(String id) {
      if (!id.equals(callerId)) {
        long before = bytes;
        count(-before);
        callerId = id;
        count(before);
      }
    }

    /** Adds bytes to the share. Throws {@code TOO_MANY_REQUESTS} without adding any bytes. */
    public void add(long more) {
      if (!tryAdd(more)) {
        throw LimitErrors.tooManyRequests(
            "Requests may hold " + maxBytes + " bytes of bodies and responses. Try again later.",
            maxBytes,
            meanHoldTime.retryMs(1, 1));
      }
    }

    /** As {@link #add}, but returns false instead of throwing. */
    public boolean tryAdd(long more) {
      long all = held.addAndGet(more);
      boolean isSmall = bytes + more <= Math.min(SMALL_BYTES, maxBytes / SMALL_BYTES);
      boolean isAlone = all - more - bytes <= maxBytes / NEARLY_ALONE;
      boolean fitsGroup = group == null || group.bytes.get() - bytes <= maxBytes / GROUP_PART;
      return addIf(isSmall || isAlone || (fitsGroup && fitsShare(all, more)), more);
    }

    private boolean fitsShare(long all, long more) {
      return CallerShare.allows(
          callerId.isEmpty(),
          all - overdraft.get() - 1,
          maxBytes,
          () -> byCaller.getOrDefault(callerId, 0L) + more - 1);
    }

    /** Changes the bytes of this share and of its caller. */
    private void count(long change) {
      if (!callerId.isEmpty() && change != 0) {
        byCaller.merge(callerId, change, (own, more) -> own + more == 0 ? null : own + more);
        long excess = excessOf(bytes + change) - excessOf(bytes);
        if (excess != 0) {
          overdraft.addAndGet(excess);
        }
      }
      if (group != null) {
        group.bytes.addAndGet(change);
      }
      bytes += change;
    }

    private long excessOf(long total) {
      return Math.max(0, total - (maxBytes - maxBytes / 10));
    }

    /** Adds bytes that the request does not strictly need, if half of the budget stays free. */
    public boolean addIfSpare(long more) {
      return addIf(held.addAndGet(more) <= maxBytes / 2, more);
    }

    private boolean addIf(boolean fits, long more) {
      if (fits) {
        count(more);
      } else {
        held.addAndGet(-more);
      }
      return fits;
    }

    public long bytes() {
      return bytes;
    }

    /** Resizes the share to {@code total} bytes. Growing it can throw, as {@link #add} does. */
    public void resize(long total) {
      if (total > bytes) {
        add(total - bytes);
      } else {
        held.addAndGet(total - bytes);
        count(total - bytes);
      }
    }

    /** Releases all bytes of this share. */
    public void release() {
      if (bytes > 0) {
        resize(0);
        meanHoldTime.record(System.nanoTime() - startedNanos);
      }
    }
  }
}
