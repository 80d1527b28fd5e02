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
      List.of("name", "keys", "liveBytes", "historyBytes", "jobs", "jobBytes");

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
    byte[] path = FolderLister.withSlash(KeyEscaping.read(folder == null ? "" : folder));
    UsageReport report =
        context.client().admin().usage(path.length == 0 ? null : VarveKey.of(path), limit);
    Stream<CommandOutput> items =
        report.items().stream()
            .map(
                item ->
                    row(
                        CommandOutput.object().set("name", KeyEscaping.toJson(item.name().bytes())),
                        item.usage()));
    CommandOutput total = row(CommandOutput.object().put("total", true), report.total());
    CommandOutput named = row(CommandOutput.object().put("name", "(total)"), report.total());
    context
        .printer()
        .table(
            CommandOutput.header(COLUMNS),
            Stream.concat(
                items, Stream.of(new CommandOutput(total.json(), named.text(), named.pretty()))));
  }

  private static CommandOutput row(ObjectNode name, UsageReport.Usage usage) {
    return CommandOutput.element(
        name.put("keys", usage.keys())
            .put("liveBytes", usage.liveBytes())
            .put("historyBytes", usage.historyBytes())
            .put("jobs", usage.jobs())
            .put("jobBytes", usage.jobBytes()),
        COLUMNS);
  }
}
