package io.varve.cli.output;

import io.varve.client.VarveProblem;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.ParseResult;

/**
 * Suggests the commands that work where a command was refused because a part of the past is gone.
 */
public final class NearestCommand {
  private static final List<String> STATE_OPTIONS =
      List.of("--revision", "--at", "--from", "--after");
  private static final String SKIP_MISSING = "--skip-missing";

  private NearestCommand() {}

  /** Returns a line for each suggestion; none for other problems. */
  public static List<String> after(VarveProblem problem, ParseResult parsed) {
    ParseResult command = parsed.subcommand();
    List<String> lines = new ArrayList<>();
    if (command == null || !(problem.members().get("oldestRevision") instanceof Number oldest)) {
      return lines;
    }
    List<String> words = parsed.originalArgs();
    if (command.commandSpec().findOption(SKIP_MISSING) != null
        && !command.hasMatchedOption(SKIP_MISSING)
        && command.matchedPositionals().isEmpty()) {
      lines.add("Without the missing keys: " + line(words) + ' ' + SKIP_MISSING);
    }
    if (!command.hasMatchedOption("--to")) {
      STATE_OPTIONS.stream()
          .filter(command::hasMatchedOption)
          .findFirst()
          .map(option -> line(replace(words, option, oldest)))
          .ifPresent(line -> lines.add("With the oldest complete state: " + line));
    }
    return lines;
  }

  private static List<String> replace(List<String> words, String option, Number revision) {
    List<String> replaced = new ArrayList<>();
    for (Iterator<String> each = words.iterator(); each.hasNext(); ) {
      String word = each.next();
      String joined = word.equals(option) && each.hasNext() ? word + '=' + each.next() : word;
      replaced.addAll(
          joined.startsWith(option + '=')
              ? List.of(option.replace("--at", "--revision"), revision.toString())
              : List.of(word));
    }
    return replaced;
  }

  private static String line(List<String> words) {
    return words.stream()
        .map(word -> word.matches("[\\w./:=@,+-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" ", "varve ", ""));
  }
}
