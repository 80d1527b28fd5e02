package io.varve.txn.buffer;

import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Value;
import io.varve.mvcc.read.Snapshot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Scans a snapshot merged with a transaction's own writes. */
public record OwnWritesScan(Snapshot snapshot, TransactionBuffer buffer) {
  /** Keys that are read at a time after a full page, to find out whether an entry follows. */
  private static final int LOOK_AHEAD_KEYS = 16;

  /** A part of a range in which a range delete covers either all keys or none. */
  private record Part(KeyRange range, boolean isDeleted) {}

  /** The first page of {@code range}. */
  public ScanPage page(KeyRange range, ScanOptions options) {
    if (!buffer.touches(range)) {
      return snapshot.scan(range, options);
    }
    boolean reverse = options.reverse();
    ScanOptions lookAhead = new ScanOptions(LOOK_AHEAD_KEYS, Long.MAX_VALUE, reverse, true);
    List<Entry> entries = new ArrayList<>();
    long bytes = 0;
    for (Part part : parts(range, reverse)) {
      KeyRange rest = part.range;
      while (rest != null) {
        ScanOptions step = isFull(entries, bytes, options) ? lookAhead : options;
        ScanPage stored =
            part.isDeleted ? new ScanPage(List.of(), null) : snapshot.scan(rest, step);
        for (Entry entry : merge(stored, covered(rest, stored.rest(), reverse), step)) {
          if (isFull(entries, bytes, options)) {
            return new ScanPage(entries, range.after(entries.getLast().key(), reverse));
          }
          entries.add(entry);
          bytes += entry.key().length() + entry.value().length();
        }
        rest = stored.rest();
      }
    }
    return new ScanPage(entries, null);
  }

  private static boolean isFull(List<Entry> entries, long bytes, ScanOptions options) {
    return entries.size() == options.limit() || bytes >= options.maxBytes();
  }

  /** Counts the first keys of {@code range}, about {@code limit} of them. */
  public KeyCount count(KeyRange range, long limit) {
    if (!buffer.touches(range)) {
      return snapshot.count(range, limit);
    }
    long keys = 0;
    for (Part part : parts(range, false)) {
      KeyCount stored =
          part.isDeleted ? new KeyCount(0, null) : snapshot.count(part.range, limit - keys);
      KeyRange covered = covered(part.range, stored.rest(), false);
      keys += stored.keys();
      for (Iterator<Write> owns = buffer.writtenIn(covered, false); owns.hasNext(); ) {
        Write own = owns.next();
        boolean was = !part.isDeleted && snapshot.head(own.key()) != null;
        boolean is = own.value() != null && !own.value().isExpiredAt(snapshot.readTimeMs());
        keys += is == was ? 0 : is ? 1 : -1;
      }
      if (stored.rest() != null || keys >= limit) {
        Key edge = covered.end();
        boolean isAtEnd = edge == null || edge.equals(range.end());
        return new KeyCount(keys, isAtEnd ? null : new KeyRange(edge, range.end()));
      }
    }
    return new KeyCount(keys, null);
  }

  /** Divides {@code range} where deleted ranges begin and end, in the order of the scan. */
  private List<Part> parts(KeyRange range, boolean reverse) {
    List<Part> parts = new ArrayList<>();
    @Nullable Key from = range.start();
    for (KeyRange deleted : buffer.deletedKeys().within(range)) {
      if (deleted.start() != null && !deleted.start().equals(from)) {
        parts.add(new Part(new KeyRange(from, deleted.start()), false));
      }
      parts.add(new Part(deleted, true));
      from = deleted.end();
      if (from == null) {
        return reverse ? parts.reversed() : parts;
      }
    }
    if (range.end() == null || !range.end().equals(from)) {
      parts.add(new Part(new KeyRange(from, range.end()), false));
    }
    return reverse ? parts.reversed() : parts;
  }

  /**
   * Merges a page with the transaction's own writes. Stops once these alone overfill a page,
   * because the transaction may have written a million keys there.
   */
  private Iterable<Entry> merge(ScanPage stored, KeyRange covered, ScanOptions options) {
    NavigableMap<Key, Entry> merged = new TreeMap<>();
    for (Entry entry : stored.entries()) {
      merged.put(entry.key(), entry);
    }
    List<Entry> shown = new ArrayList<>();
    long bytes = 0;
    boolean isOverfull = false;
    for (var owns = buffer.writtenIn(covered, options.reverse()); !isOverfull && owns.hasNext(); ) {
      Write own = owns.next();
      Value value = own.value();
      if (value == null || value.isExpiredAt(snapshot.readTimeMs())) {
        merged.remove(own.key());
      } else {
        isOverfull = isFull(shown, bytes, options);
        shown.add(
            new Entry(
                own.key(),
                options.keysOnly() ? Value.EMPTY : snapshot.resolve(own.key(), value),
                Revision.ZERO));
        bytes += own.key().length() + shown.getLast().value().length();
        merged.put(own.key(), shown.getLast());
      }
    }
    return (options.reverse() ? merged.descendingMap() : merged).values();
  }

  /** The part of {@code range} before {@code rest}, in the order of the scan. */
  public static KeyRange covered(KeyRange range, @Nullable KeyRange rest, boolean reverse) {
    if (rest == null) {
      return range;
    }
    return reverse
        ? new KeyRange(rest.end(), range.end())
        : new KeyRange(range.start(), rest.start());
  }
}
