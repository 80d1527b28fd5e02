package io.varve.jobs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The progress of the scrub. The position file has one line for each field. The file is not synced,
 * because losing the position only starts a new pass.
 *
 * @param started when the last pass began
 * @param ended when the last complete pass ended
 * @param lastFile the file that was verified last; empty if no pass is under way
 */
record ScrubPosition(Instant started, Instant ended, String lastFile) {

  private static final Logger log = LoggerFactory.getLogger(ScrubPosition.class);

  private static final ScrubPosition NONE = new ScrubPosition(Instant.EPOCH, Instant.EPOCH, "");

  /**
   * Reads a position. If the position is missing, is corrupt, or lies after {@code now}, a new pass
   * is due.
   */
  static ScrubPosition read(Path file, Instant now) {
    try {
      List<String> lines = Files.readAllLines(file);
      if (lines.size() != 3) {
        return NONE;
      }
      var saved =
          new ScrubPosition(Instant.parse(lines.get(0)), Instant.parse(lines.get(1)), lines.get(2));
      return saved.started.isAfter(now) ? NONE : saved;
    } catch (IOException | DateTimeParseException _) {
      return NONE;
    }
  }

  void write(Path file) {
    try {
      Files.writeString(file, started + "\n" + ended + "\n" + lastFile + "\n");
    } catch (IOException e) {
      log.debug("Cannot save the position of the scrub", e);
    }
  }

  boolean isInPass() {
    return !lastFile.isEmpty();
  }

  ScrubPosition startedAt(Instant now) {
    return new ScrubPosition(now, ended, "");
  }

  ScrubPosition after(String file) {
    return new ScrubPosition(started, ended, file);
  }

  ScrubPosition ended(Instant now) {
    return new ScrubPosition(started, now, "");
  }
}
