package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.JsonFields;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.history.HistoryPoint;
import io.varve.client.history.TagInfo;
import io.varve.client.history.VarveTags;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** The commands that name states. */
final class TagCommands {
  private static final List<String> COLUMNS =
      List.of("name", "prefix", "revision", "time", "author", "message", "incomplete");

  private TagCommands() {}

  @Command(
      name = "tag",
      description = "Names a state of a prefix, and keeps it until the tag is deleted.")
  static void tag(
      @Mixin CommandContext context,
      @Parameters(paramLabel = "NAME", description = "The name, such as release-41.") String name,
      @Option(names = "--prefix", paramLabel = "PREFIX", description = "The keys of the tag.")
          @Nullable VarveKey prefix,
      @Option(names = "--whole", description = "Tag every key instead of a prefix.")
          boolean isWhole,
      @Option(names = "--move", description = "Move the tag if it names another state.")
          boolean isMove,
      @Option(names = "--delete", description = "Delete the tag.") boolean isDelete,
      @Mixin AsOfOptions asOf,
      @Mixin MessageOption message) {
    if (isWhole == (prefix != null)) {
      throw CommandException.usage("Specify either --prefix or --whole.");
    } else if (isDelete && (isMove || !asOf.isNow() || message.isPresent())) {
      throw CommandException.usage("--delete takes only a name and a prefix.");
    }
    VarveScan range = prefix == null ? VarveScan.all() : VarveScan.prefix(prefix);
    VarveTags tags = message.client(context).tags(range);
    TagInfo tag =
        isDelete
            ? tags.delete(name)
            : isMove ? tags.move(name, asOf.point()) : tags.create(name, asOf.point());
    context.print(json(tag));
    if (!isDelete
        && prefix != null
        && context.client().at(tag.revision()).keys(range.pageSize(1)).findAny().isEmpty()) {
      context.tell(
          "The prefix has no keys in this state, so a revert to the tag deletes all of its"
              + " keys.");
    }
  }

  @Command(name = "tags", description = "Lists the tags of a range, the newest state first.")
  static void tags(@Mixin CommandContext context, @Mixin RangeOptions range) {
    List<TagInfo> tags = context.client().tags(range.scan(context)).list();
    context.printer().elements(COLUMNS, tags.stream().map(TagCommands::json));
  }

  /** Returns the number for an option that takes a revision, or a tag of {@code range}. */
  static long revisionOf(CommandContext context, HistoryPoint point, VarveScan range) {
    return switch (point) {
      case HistoryPoint.AtRevision at -> at.revision();
      case HistoryPoint.AtTag tag -> context.client().tags(range).get(tag.name()).revision();
      case HistoryPoint.AtTime _ ->
          throw CommandException.usage("Specify a revision or a tag, not a time.");
    };
  }

  private static ObjectNode json(TagInfo tag) {
    return JsonFields.of("name", tag.name())
        .and("prefix", tag.prefix())
        .and("revision", tag.revision())
        .and("time", tag.time())
        .and("author", tag.author())
        .and("message", tag.message())
        .and("incomplete", tag.incomplete());
  }
}
