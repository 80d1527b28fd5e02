package io.varve.cli.output;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Help;

/** Lists the commands in the help by task. */
public final class CommandGroups {
  private static final int NAME_COLUMN_WIDTH = 15;
  private static final List<Map.Entry<String, String>> GROUPS =
      List.of(
          Map.entry("Read and write keys", "get put del ls scan watch txn import export"),
          Map.entry("Release configuration", "apply instances"),
          Map.entry("See and undo changes", "log show blame history diff revert tag tags"),
          Map.entry("Use locks and queues", "lock elect locks queue queues"),
          Map.entry("Sign in and manage access", "login logout whoami access new-token"),
          Map.entry("Back up and restore", "backup restore checkpoint verify check"),
          Map.entry("Keep or remove history", "hold prune erase erasures"),
          Map.entry("Run a server", "serve status top member mirrors drop-idempotency-keys"));

  private CommandGroups() {}

  /** Returns the section of the help that lists the commands. */
  public static String render(Help help) {
    Map<String, Help> left = new TreeMap<>();
    help.subcommands().values().forEach(command -> left.put(command.commandSpec().name(), command));
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, String> group : GROUPS) {
      text.append(
          section(
              help,
              group.getKey(),
              Stream.of(group.getValue().split(" "))
                  .map(left::remove)
                  .filter(Objects::nonNull)
                  .toList()));
    }
    return text + section(help, "Other", List.copyOf(left.values()));
  }

  private static String section(Help help, String title, List<Help> commands) {
    var table =
        Help.TextTable.forColumns(
            help.colorScheme(),
            new Help.Column(NAME_COLUMN_WIDTH, 2, Help.Column.Overflow.SPAN),
            new Help.Column(
                help.commandSpec().usageMessage().width() - NAME_COLUMN_WIDTH,
                0,
                Help.Column.Overflow.WRAP));
    commands.forEach(
        command ->
            table.addRowValues(
                String.join(", ", command.commandSpec().names()),
                command.commandSpec().usageMessage().description()[0]));
    return commands.isEmpty() ? "" : "%n%s:%n%s".formatted(title, table);
  }
}
