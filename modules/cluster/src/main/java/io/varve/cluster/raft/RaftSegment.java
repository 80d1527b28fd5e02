package io.varve.cluster.raft;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.jspecify.annotations.Nullable;

/**
 * A segment of a Raft log that may be in use.
 *
 * <p>Ratis's own listing deletes an open segment that is still empty. While the log is written,
 * that is the segment that has just been created.
 *
 * @param firstIndex the index of its first entry
 */
public record RaftSegment(Path path, long firstIndex) {
  private static final Pattern NAME = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");

  /** Returns the segments in a directory, the oldest first. Changes nothing. */
  public static List<RaftSegment> list(Path directory) throws IOException {
    List<RaftSegment> segments = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (name.matches()) {
          segments.add(new RaftSegment(file, Long.parseLong(name.group(1))));
        }
      }
    }
    segments.sort(Comparator.comparingLong(RaftSegment::firstIndex));
    return segments;
  }

  /** Returns the segments of a running server, the oldest first. */
  public static List<RaftSegment> list(RaftServer.Division division) throws IOException {
    return list(division.getRaftStorage().getStorageDir().getCurrentDir().toPath());
  }

  /**
   * Returns a file as Ratis names it, or null if the file is no segment or an empty open segment.
   */
  public static @Nullable LogSegmentPath match(Path file) {
    boolean isUnwritten =
        String.valueOf(file.getFileName()).startsWith("log_inprogress_")
            && file.toFile().length() == 0;
    return isUnwritten ? null : LogSegmentPath.matchLogSegment(file);
  }

  /** Returns the size; 0 if Ratis has renamed or deleted the file meanwhile. */
  public long bytes() {
    return path.toFile().length();
  }
}
