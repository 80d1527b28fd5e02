package io.varve.clock;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The file {@code CLOCK}, from which a start learns when the store last ran, and which {@link
 * ClockGap}s are still in doubt. Thread-safe.
 */
final class ClockFile {
  /*
   * One machine cannot tell a long outage from a clock that is ahead. Reads must trust the clock, or
   * an outage would revive expired keys. But deleting can wait until a wrong clock has had the
   * time to be noticed. Each gap has its own end, so frequent starts cannot postpone a delete forever.
   */
  private static final Logger log = LoggerFactory.getLogger(ClockFile.class);

  private static final String NAME = "CLOCK";
  private static final Pattern LINE = Pattern.compile("([0-9]{1,16}) ([0-9]{1,16})\n");

  /** The longest gap that is taken for an ordinary restart. */
  private static final long RESTART_MS = Duration.ofMinutes(10).toMillis();

  private static final long WRITE_INTERVAL_MS = Duration.ofMinutes(1).toMillis();

  private final Path file;

  /** The gaps that were in doubt at the last jump, the oldest first. Read without a lock. */
  private volatile List<ClockGap> gaps;

  @GuardedBy("this")
  private long nextWriteMs;

  /** Reads the file, and writes nothing. {@code nowMs} is the time of this start. */
  ClockFile(Path dataDirectory, long nowMs) {
    file = dataDirectory.resolve(NAME);
    List<ClockGap> found = new ArrayList<>(read(file));
    long ranMs = found.isEmpty() ? lastSyncMs(dataDirectory, nowMs) : found.removeLast().sinceMs();
    gaps = found;
    noteJump(ranMs, nowMs);
  }

  /** Records that the clock has gone from {@code ranMs} to {@code nowMs}, in either direction. */
  synchronized void noteJump(long ranMs, long nowMs) {
    List<ClockGap> found = new ArrayList<>(gaps);
    while (!found.isEmpty() && found.getLast().untilMs() > nowMs) {
      ranMs = found.removeLast().sinceMs(); // the clock was ahead, and has been set back
    }
    if (nowMs - ranMs > RESTART_MS) {
      found.add(new ClockGap(ranMs, nowMs));
      log.atLevel(nowMs - ranMs > ClockGap.DOUBT.toMillis() ? Level.WARN : Level.INFO)
          .log(
              "The store last ran at {}, and the clock now shows {}. If the clock is ahead, correct"
                  + " it and restart. Keys and jobs that became due in between wait for up to 10"
                  + " minutes, and holds and history for 24 hours; see \"Clocks\" in"
                  + " docs/operate/operations.md",
              Instant.ofEpochMilli(ranMs),
              Instant.ofEpochMilli(nowMs));
    }
    gaps = found.stream().filter(gap -> gap.isInDoubt(ClockGap.DOUBT, nowMs)).toList();
    nextWriteMs = 0;
  }

  /** Returns the lines of the file, or none if it is missing or damaged. */
  private static List<ClockGap> read(Path file) {
    try {
      String content = Files.readString(file, US_ASCII);
      Matcher line = LINE.matcher(content);
      List<ClockGap> lines = new ArrayList<>();
      while (line.lookingAt()) {
        lines.add(new ClockGap(Long.parseLong(line.group(1)), Long.parseLong(line.group(2))));
        line.region(line.end(), content.length());
      }
      boolean isIntact =
          line.regionStart() == content.length()
              && lines.stream().allMatch(gap -> gap.sinceMs() <= gap.untilMs());
      return isIntact ? lines : List.of();
    } catch (IOException _) {
      return List.of();
    }
  }

  /** Returns when the store last synced a commit or was opened, for lack of a better time. */
  private static long lastSyncMs(Path dataDirectory, long nowMs) {
    try {
      return Math.max(0, Files.getLastModifiedTime(dataDirectory.resolve("SYNCED")).toMillis());
    } catch (IOException _) {
      return nowMs; // a new store
    }
  }

  /** Returns one gap that covers all gaps in doubt. */
  ClockGap gap(Duration doubt, LongSupplier nowMs) {
    List<ClockGap> known = gaps;
    for (ClockGap gap : known) {
      if (gap.isInDoubt(doubt, nowMs.getAsLong())) {
        return new ClockGap(gap.sinceMs(), known.getLast().untilMs());
      }
    }
    return ClockGap.NONE;
  }

  /** Records that the store runs at {@code nowMs}, unless that was done within the last minute. */
  synchronized void noteRunning(long nowMs) {
    if (nowMs < nextWriteMs) {
      return;
    }
    nextWriteMs = nowMs + WRITE_INTERVAL_MS;
    StringBuilder content = new StringBuilder();
    gaps.forEach(gap -> content.append(gap.sinceMs() + " " + gap.untilMs() + "\n"));
    content.append(nowMs + " " + nowMs + "\n");
    Path temporary = file.resolveSibling(NAME + ".tmp");
    try {
      Files.writeString(temporary, content, US_ASCII, CREATE, TRUNCATE_EXISTING, SYNC);
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      // With an older time, the next start only doubts a longer gap.
      log.debug("Cannot write {}", file, e);
    }
  }
}
