package io.varve.log;

import io.varve.model.Invariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes a log ready to be written: decides which of the segments that were found stay, makes the
 * first segment of this run, and then removes the others. A crash in between leaves files that the
 * first segment replaces.
 */
final class ActiveSegmentOpener {
  /** The suffix of segments that were given up for damage. They stay for a rescue by hand. */
  private static final String ABANDONED = ".abandoned";

  private final LogFiles files;
  private final LogSettings settings;
  private final LogRecovery.Recovered found;
  private final SegmentChain chain;

  /** The segments that stay, with the first one of this run at the end. */
  record Begun(SegmentChain chain, FirstSegment.Opened first) {}

  ActiveSegmentOpener(LogFiles files, LogSettings settings, LogRecovery.Recovered found) {
    this.files = files;
    this.settings = settings;
    this.found = found;
    this.chain = new SegmentChain(found.segments());
  }

  /** Makes the first segment of a new log. */
  static Begun create(LogFiles files, LogSettings settings, long base, long baseTimeMs)
      throws IOException {
    FirstSegment.requireNone(files, settings.identity());
    SegmentHeader header = header(settings, 1, new LogPosition(0, base, baseTimeMs), 0, 0);
    FirstSegment.Opened first = new FirstSegment(files, settings, header).make(null, 0);
    return new Begun(new SegmentChain(List.of(first.segment())), first);
  }

  /** Continues after the last record, or begins anew after {@code base} if that is above it. */
  Begun run(long base) throws IOException {
    long last = chain.last().last();
    Invariant.check(base >= last, "the log must not begin below its end", last, base);
    List<Segment> segments = new ArrayList<>();
    FirstSegment.Opened first;
    if (base > last) {
      first = beginAnew(base);
    } else {
      first = goOn();
      segments.addAll(keptBefore(first.segment().header()));
    }
    segments.add(first.segment());
    try {
      for (Segment segment : chain.all()) {
        segment.closeReading();
      }
      removeAllBut(segments);
    } catch (IOException | RuntimeException e) {
      first.file().close();
      throw e;
    }
    return new Begun(new SegmentChain(segments), first);
  }

  private FirstSegment.Opened beginAnew(long base) throws IOException {
    LogPosition place = new LogPosition(0, base, chain.last().lastTimeMs());
    SegmentHeader header = header(settings, nextSequence(), place, 0, 0);
    return new FirstSegment(files, settings, header).make(null, 0);
  }

  private FirstSegment.Opened goOn() throws IOException {
    SegmentHeader old = found.segments().get(found.writeAfter()).header();
    LogPosition from = found.writeFrom();
    // An empty segment is replaced, so that starts without writes leave no files behind.
    boolean isEmpty = from.position() == SegmentHeader.BYTES;
    SegmentHeader header =
        header(
            settings,
            nextSequence(),
            from,
            isEmpty ? old.predecessor() : old.nonce(),
            isEmpty ? old.predecessorEnd() : from.position());
    long bytes = -from.position();
    for (Segment segment : chain.all().subList(found.writeAfter(), chain.all().size())) {
      bytes += segment.end();
    }
    SegmentRecycler none = new SegmentRecycler(settings, null);
    Segment holder = chain.all().get(found.writeAfter());
    try (SegmentedCursor records = new SegmentedCursor(chain, none, holder, from)) {
      return new FirstSegment(files, settings, header).make(records, bytes);
    }
  }

  private static SegmentHeader header(
      LogSettings settings,
      long sequence,
      LogPosition base,
      long predecessor,
      long predecessorEnd) {
    LogIdentity identity = settings.identity();
    return new SegmentHeader(
        identity.storeIdBits(),
        identity.logId(),
        sequence,
        settings.nextNonce(),
        base.revision(),
        base.timeMs(),
        base.revision(),
        predecessor,
        predecessorEnd);
  }

  /** A sequence above that of every file, damaged ones included. */
  private long nextSequence() throws IOException {
    long highest = 0;
    for (String name : files.list()) {
      SegmentName parts = SegmentName.parse(name);
      highest = parts == null ? highest : Math.max(highest, parts.sequence());
    }
    return highest + 1;
  }

  private List<Segment> keptBefore(SegmentHeader first) {
    List<Segment> all = found.segments();
    Segment holder = all.get(found.writeAfter());
    List<Segment> kept = new ArrayList<>(all.subList(0, found.writeAfter()));
    if (holder.header().nonce() == first.predecessor()) {
      kept.add(new Segment(files, holder.header(), holder.fileBytes(), found.writeFrom()));
    }
    return kept;
  }

  private void removeAllBut(List<Segment> kept) throws IOException {
    List<String> names = kept.stream().map(Segment::name).toList();
    for (String name : files.list()) {
      if (names.contains(name)) {
        continue;
      }
      boolean isSegment = SegmentName.parse(name) != null;
      if (isSegment && found.damage() != null) {
        files.rename(name, name + ABANDONED);
      } else if (isSegment || found.leftOver().contains(name)) {
        files.delete(name);
      }
    }
    files.syncDirectory();
  }
}
