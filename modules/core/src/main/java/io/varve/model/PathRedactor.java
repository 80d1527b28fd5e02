package io.varve.model;

import java.util.regex.Pattern;

/** Keeps the directories of the server out of responses. Its log has the full paths. */
public final class PathRedactor {

  /**
   * The directories of a path that is absolute or begins with a dot, but not those of the API, and
   * not a last directory {@code db}. A name may have spaces inside.
   */
  private static final Pattern DIRECTORIES =
      Pattern.compile(
          "(?<![^\\s'\"(\\[=])(?!/v1/|/actuator/)(?:\\.{1,2}|[A-Za-z]:)?[/\\\\](?:(?!db[/\\\\][0-9A-Z][^/\\\\\\s]*(?:\\s|$))[^/\\\\:(\\n"
              + "]*[^/\\\\:(\\s][/\\\\])*");

  /** What precedes the database, a log or a checkpoint in a relative path. */
  private static final Pattern RELATIVE_DIRECTORIES =
      Pattern.compile("(?<![^\\s'\"(\\[=])(?:[\\w.-]+/)+(?=(?:db|log|checkpoints)/[0-9A-Za-f])");

  private PathRedactor() {}

  /** Shortens each path in {@code text} to the name of its file, such as {@code db/000012.sst}. */
  public static String removeFrom(String text) {
    return RELATIVE_DIRECTORIES.matcher(DIRECTORIES.matcher(text).replaceAll("")).replaceAll("");
  }
}
