package io.varve.model;

import java.util.regex.Pattern;

/**
 * Removes the directories of the server from messages that are sent to clients. The server's log
 * still has the full paths.
 */
public final class PathRedactor {

  /**
   * Matches the directories of a path that is absolute or begins with a dot. Does not match the
   * paths of the API, or a final directory named {@code db}. A directory name may contain spaces.
   */
  private static final Pattern DIRECTORIES =
      Pattern.compile(
          "(?<![^\\s'\"(\\[=])(?!/v1/|/actuator/)(?:\\.{1,2}|[A-Za-z]:)?[/\\\\](?:(?!db[/\\\\][0-9A-Z][^/\\\\\\s]*(?:\\s|$))[^/\\\\:(\\n"
              + "]*[^/\\\\:(\\s][/\\\\])*");

  /** Matches the part of a relative path that precedes the database, a log or a checkpoint. */
  private static final Pattern RELATIVE_DIRECTORIES =
      Pattern.compile("(?<![^\\s'\"(\\[=])(?:[\\w.-]+/)+(?=(?:db|log|checkpoints)/[0-9A-Za-f])");

  private PathRedactor() {}

  /** Shortens each path in {@code text} to the name of its file, such as {@code db/000012.sst}. */
  public static String removeFrom(String text) {
    return RELATIVE_DIRECTORIES.matcher(DIRECTORIES.matcher(text).replaceAll("")).replaceAll("");
  }
}
