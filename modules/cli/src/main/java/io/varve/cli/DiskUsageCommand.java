package io.varve.cli;

import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveKey;
import io.varve.client.admin.UsageReport;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** The command that shows which folders take the space of the store. */
final class DiskUsageCommand {
  private static final List<String> COLUMNS =
      List.of("keys", "liveBytes", "historyBytes", "jobs", "jobBytes");

  private DiskUsageCommand() {}

  @Command(
      name = "du",
      description = "Estimates the keys, history and jobs of each folder, the largest first.")
  static void du(
      @Mixin CommandContext context,
      @Parameters(
              arity = "0..1",
              paramLabel = "FOLDER",
              description = "The folder to look into, such as users/ (default: the top level).")
          @Nullable String folder,
      @Option(
              names = "--limit",
              paramLabel = "N",
              defaultValue = "20",
              description = "Maximum number of folders, keys and queues (default: 20).")
          int limit) {
    byte[] named = KeyEscaping.read(folder == null ? "" : folder);
    boolean endsWithColon = named.length > 0 && named[named.length - 1] == ':';
    byte[] path = endsWithColon ? named : FolderLister.withSlash(named);
    UsageReport report =
        context.client().admin().usage(path.length == 0 ? null : VarveKey.of(path), limit);
    CommandOutput total = row("(total)", JsonFields.of("total", true), report.total());
    context
        .printer()
        .table(
            Stream.concat(Stream.of("NAME"), CommandOutput.header(COLUMNS).stream()).toList(),
            Stream.concat(report.items().stream().map(DiskUsageCommand::row), Stream.of(total)));
  }

  private static CommandOutput row(UsageReport.Item item) {
    return row(
        KeyEscaping.show(item.name().bytes()), JsonFields.of("name", item.name()), item.usage());
  }

  private static CommandOutput row(String name, ObjectNode json, UsageReport.Usage usage) {
    ObjectNode numbers =
        JsonFields.of("keys", usage.keys())
            .and("liveBytes", usage.liveBytes())
            .and("historyBytes", usage.historyBytes())
            .and("jobs", usage.jobs())
            .and("jobBytes", usage.jobBytes());
    CommandOutput cells = CommandOutput.element(numbers, COLUMNS);
    return new CommandOutput(
        json.setAll(numbers),
        "name: " + name + "  " + cells.text(),
        () -> name + '\t' + cells.pretty().get());
  }
}
