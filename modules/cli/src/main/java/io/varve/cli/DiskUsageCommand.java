package io.varve.cli;

import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.FolderLister;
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
    CommandOutput total = row("(total)", CommandOutput.object().put("total", true), report.total());
    context
        .printer()
        .table(
            Stream.concat(Stream.of("NAME"), CommandOutput.header(COLUMNS).stream()).toList(),
            Stream.concat(report.items().stream().map(DiskUsageCommand::row), Stream.of(total)));
  }

  private static CommandOutput row(UsageReport.Item item) {
    byte[] name = item.name().bytes();
    return row(
        KeyEscaping.show(name),
        CommandOutput.object().set("name", KeyEscaping.toJson(name)),
        item.usage());
  }

  private static CommandOutput row(String name, ObjectNode json, UsageReport.Usage usage) {
    ObjectNode numbers =
        CommandOutput.object()
            .put("keys", usage.keys())
            .put("liveBytes", usage.liveBytes())
            .put("historyBytes", usage.historyBytes())
            .put("jobs", usage.jobs())
            .put("jobBytes", usage.jobBytes());
    CommandOutput cells = CommandOutput.element(numbers, COLUMNS);
    return new CommandOutput(
        json.setAll(numbers),
        "name: " + name + "  " + cells.text(),
        () -> name + '\t' + cells.pretty().get());
  }
}
