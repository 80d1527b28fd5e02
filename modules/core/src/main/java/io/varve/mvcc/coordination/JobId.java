package io.varve.mvcc.coordination;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a job, as in {@code 0000000000000913-000000}. A job that is added after the commit of
 * another job has a higher id.
 *
 * @param revision the newest revision when the job was added
 * @param number counts the jobs that were added at that revision
 */
public record JobId(long revision, int number) implements Comparable<JobId> {

  public static final int BYTES = Long.BYTES + Integer.BYTES;

  private static final Pattern TEXT = Pattern.compile("([0-9]{16})-([0-9]{6,9})");

  /** Returns the id with this text, or null if no job can have such an id. */
  public static @Nullable JobId parse(String text) {
    Matcher parts = TEXT.matcher(text);
    return parts.matches()
        ? new JobId(Long.parseLong(parts.group(1)), Integer.parseInt(parts.group(2)))
        : null;
  }

  @Override
  public int compareTo(JobId other) {
    return revision == other.revision
        ? Integer.compare(number, other.number)
        : Long.compare(revision, other.revision);
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%016d-%06d", revision, number);
  }
}
