package io.varve.feed;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * One or more consecutive commits that changed one range. The watchers of that range share one
 * group, so that each watcher does its work once per group and not once per commit. Thread-safe.
 */
public final class EventGroup {
  /** The maximum heap bytes of the events of a group. A group with a single event may be larger. */
  private static final long MAX_BYTES = 64 << 10;

  /** The heap bytes of a group without its events, including the map entry for one encoding. */
  private static final int OVERHEAD_BYTES = 256;

  /** The heap bytes of one element of a list, including the list's spare capacity. */
  private static final int REFERENCE_BYTES = 16;

  private final List<FeedEvent> events;
  private final long bytes;
  private final long firstRevision;
  private final long lastRevision;

  /**
   * The number of watchers that have this group in their mailboxes, or have taken the group but not
   * sent it yet.
   */
  private final AtomicInteger holders = new AtomicInteger();

  /**
   * The encoded forms of the events. The references are weak, because one event belongs to the
   * groups of many ranges and no limit counts these copies.
   */
  private final Map<Object, WeakReference<Object>> encoded = new ConcurrentHashMap<>(1);

  private EventGroup(List<FeedEvent> events, long bytes) {
    this.events = List.copyOf(events);
    this.bytes = bytes;
    this.firstRevision = events.getFirst().revision();
    this.lastRevision = events.getLast().revision();
  }

  /** Divides events, oldest first, into groups. */
  static List<EventGroup> split(List<FeedEvent> events) {
    List<EventGroup> groups = new ArrayList<>(1);
    for (int start = 0, end; start < events.size(); start = end) {
      long bytes = events.get(start).bytes();
      for (end = start + 1; end < events.size(); end++) {
        if (bytes + events.get(end).bytes() > MAX_BYTES) {
          break;
        }
        bytes += events.get(end).bytes();
      }
      groups.add(new EventGroup(events.subList(start, end), bytes));
    }
    return groups;
  }

  /** The commits, oldest first. */
  public List<FeedEvent> events() {
    return events;
  }

  public long firstRevision() {
    return firstRevision;
  }

  long lastRevision() {
    return lastRevision;
  }

  /** Estimated heap bytes of the events. */
  long bytes() {
    return bytes;
  }

  /**
   * Returns the commits of this group after one revision and up to another revision. The result is
   * this group, a new group, or no group.
   */
  List<EventGroup> between(long after, long upTo) {
    if (firstRevision > after && lastRevision <= upTo) {
      return List.of(this);
    }
    return split(
        events.stream()
            .filter(event -> event.revision() > after && event.revision() <= upTo)
            .toList());
  }

  /**
   * Adds a holder, and returns the heap bytes that the new holder must count because no other
   * holder counts them.
   */
  long retain() {
    long added = REFERENCE_BYTES;
    if (holders.getAndIncrement() == 0) {
      added += OVERHEAD_BYTES;
      for (FeedEvent event : events) {
        added += REFERENCE_BYTES + (event.retain() ? event.bytes() : 0);
      }
    }
    return added;
  }

  /** Removes a holder, and returns the heap bytes that no longer count. */
  long release() {
    long removed = REFERENCE_BYTES;
    if (holders.decrementAndGet() == 0) {
      removed += OVERHEAD_BYTES;
      for (FeedEvent event : events) {
        removed += REFERENCE_BYTES + (event.release() ? event.bytes() : 0);
      }
    }
    return removed;
  }

  /**
   * Returns these events encoded in {@code form}. The watchers share the result until it is garbage
   * collected. Equal forms must give equal results.
   */
  @SuppressWarnings("unchecked") // a form has one type
  public <T> T shared(Object form, Supplier<T> encoder) {
    WeakReference<Object> reference = encoded.get(form);
    Object known = reference == null ? null : reference.get();
    if (known != null) {
      return (T) known;
    }
    T result = encoder.get();
    encoded.put(form, new WeakReference<>(result));
    return result;
  }
}
