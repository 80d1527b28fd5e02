package io.varve.cli.output;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports wrong usage, and suggests the command or option that was probably meant. */
public final class UsageErrors {
  /** The names that other tools have for our commands. */
  private static final Map<String, String> SYNONYMS =
      Map.ofEntries(
          Map.entry("cat", "get"),
          Map.entry("set", "put"),
          Map.entry("rm", "del"),
          Map.entry("remove", "del"),
          Map.entry("list", "ls"),
          Map.entry("keys", "ls"),
          Map.entry("start", "serve"),
          Map.entry("run", "serve"),
          Map.entry("info", "status"),
          Map.entry("cluster", "member"),
          Map.entry("compact", "prune"),
          Map.entry("snapshot", "backup"));

  private UsageErrors() {}

  /**
   * Prints the error, without the value of an unknown option, which may be a token.
   *
   * @param commands provides the names of all commands
   * @return the exit code
   */
  public static int report(ParameterException e, Supplier<Collection<String>> commands) {
    CommandLine command = e.getCommandLine();
    String message = String.valueOf(e.getMessage());
    if (e instanceof UnmatchedArgumentException unmatched) {
      String word = unmatched.getUnmatched().getFirst().replaceFirst("(?s)=.*", "");
      message =
          word.startsWith("-") || command.getParent() != null
              ? unknownArgument(word, command)
              : "Unknown command: " + word + '.' + suggestion(word, commands.get(), SYNONYMS);
    }
    command.getErr().println(KeyEscaping.forTerminal(message));
    command.getErr().println("See: " + command.getCommandSpec().qualifiedName() + " --help");
    return ExitCode.USAGE.code;
  }

  private static String unknownArgument(String word, CommandLine command) {
    if (!word.startsWith("-")) {
      return "Unknown argument: " + word;
    }
    String hint = suggestion(word, command.getCommandSpec().optionsMap().keySet(), Map.of());
    if (hint.isEmpty() && command.getParent() == null) {
      hint =
          word.contains(".")
              ? " To start a server with settings, write 'varve serve' before them."
              : " Write the command first, and then its options.";
    }
    return "Unknown option: " + word + '.' + hint;
  }

  private static String suggestion(
      String typed, Collection<String> names, Map<String, String> synonyms) {
    String word = typed.toLowerCase(Locale.ROOT);
    int letters = word.replace("-", "").length();
    int tolerance = letters < 2 ? 0 : letters < 6 ? 1 : 2;
    String nearest =
        names.stream()
            .filter(
                name -> (letters > 2 && name.startsWith(word)) || distance(word, name) <= tolerance)
            .min(Comparator.comparingInt(name -> distance(word, name)))
            .orElse(null);
    String meant = synonyms.containsKey(word) ? synonyms.get(word) : nearest;
    return meant == null ? "" : " Did you mean '" + meant + "'?";
  }

  /** Returns the edit distance, in which swapping two adjacent letters is one edit. */
  private static int distance(String from, String to) {
    int[][] edits = new int[from.length() + 1][to.length() + 1];
    for (int i = 0; i <= from.length(); i++) {
      for (int j = 0; j <= to.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replaced = edits[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        edits[i][j] = Math.min(replaced, Math.min(edits[i - 1][j], edits[i][j - 1]) + 1);
        boolean isSwap =
            i > 1
                && j > 1
                && from.charAt(i - 1) == to.charAt(j - 2)
                && from.charAt(i - 2) == to.charAt(j - 1);
        if (isSwap) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[from.length()][to.length()];
  }
}
