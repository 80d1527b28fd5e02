package io.varve.backup;

import io.varve.model.Revision;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/** The moment of a backup that is to be restored. */
public sealed interface RestoreTarget {
  /**
   * Parses a revision or an RFC 3339 time; null or blank is the newest moment. Throws {@link
   * IllegalArgumentException} with a remedy.
   */
  static RestoreTarget parse(@Nullable String text) {
    if (text == null || text.isBlank()) {
      return new Newest();
    }
    String stripped = text.strip();
    try {
      return stripped.matches("[0-9]+")
          ? new AtRevision(new Revision(Long.parseLong(stripped)).value())
          : new AtTime(OffsetDateTime.parse(stripped).toInstant().toEpochMilli());
    } catch (DateTimeException | IllegalArgumentException | ArithmeticException e) {
      throw new IllegalArgumentException(
          "This must be a revision, or a time with its offset, such as 2026-12-01T09:30:00Z.", e);
    }
  }

  /** Whether the state at this target includes a record or checkpoint of this revision and time. */
  default boolean includes(long revision, long timeMs) {
    return switch (this) {
      case Newest _ -> true;
      case AtRevision at -> revision <= at.revision();
      case AtTime at -> timeMs <= at.timeMs();
    };
  }

  /** The newest moment that can be restored. */
  record Newest() implements RestoreTarget {
    @Override
    public String toString() {
      return "the newest moment";
    }
  }

  /** The state after the record of a revision. */
  record AtRevision(long revision) implements RestoreTarget {
    @Override
    public String toString() {
      return "revision " + revision;
    }
  }

  /** The state after the last record at or before a time, in ms since 1970. */
  record AtTime(long timeMs) implements RestoreTarget {
    @Override
    public String toString() {
      return Instant.ofEpochMilli(timeMs).toString();
    }
  }
}
