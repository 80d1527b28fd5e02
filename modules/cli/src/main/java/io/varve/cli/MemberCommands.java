package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.StatusViews;
import io.varve.client.admin.ClusterInfo;
import io.varve.client.admin.VarveAdmin;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The command for the members of a cluster. */
final class MemberCommands {
  private MemberCommands() {}

  /** An action on members; in lower case on the command line. */
  enum Action {
    LS,
    ADD,
    RM,
    TRANSFER;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Command(
      name = "member",
      description = "Lists, adds and removes the members of a cluster, and changes its leader.",
      customSynopsis = {
        "varve member [OPTIONS] [ls]",
        "       varve member [OPTIONS] add ID --address HOST:PORT --http HOST:PORT",
        "       varve member [OPTIONS] rm ID [--yes]",
        "       varve member [OPTIONS] transfer [ID]"
      })
  static void member(
      @Mixin CommandContext context,
      @Parameters(
              arity = "0..1",
              paramLabel = "ACTION",
              defaultValue = "ls",
              description = "${COMPLETION-CANDIDATES} (default: ls). transfer changes the leader.")
          Action action,
      @Parameters(arity = "0..1", paramLabel = "ID", description = "The id of the node.")
          @Nullable String id,
      @Option(
              names = "--address",
              paramLabel = "HOST:PORT",
              description = "The address at which the other nodes reach the new node.")
          @Nullable String address,
      @Option(
              names = "--http",
              paramLabel = "HOST:PORT",
              description = "The address of the new node's HTTP API.")
          @Nullable String http,
      @Option(
              names = {"-y", "--yes"},
              description = "Remove the member without a prompt.")
          boolean isConfirmed) {
    VarveAdmin admin = context.admin();
    switch (action) {
      case LS -> list(context);
      case ADD -> {
        if (id == null || address == null || http == null) {
          throw usage("varve member add ID --address HOST:PORT --http HOST:PORT");
        }
        admin.addMember(new ClusterInfo.Member(id, address, http));
      }
      case RM -> {
        if (id == null) {
          throw usage("varve member rm ID");
        }
        if (!isConfirmed) {
          context.confirm("This removes the node " + id + " from the cluster.");
        }
        admin.removeMember(id);
      }
      case TRANSFER -> admin.transferLeadership(id);
    }
  }

  private static void list(CommandContext context) {
    JsonNode cluster = JsonFields.parse(context.admin().cluster().json());
    boolean isStandalone = cluster.path("members").isEmpty();
    if (isStandalone) {
      context.tell("The server is not a member of a cluster.");
    }
    context
        .printer()
        .one(new CommandOutput(cluster, isStandalone ? "" : StatusViews.members(cluster)));
  }

  private static CommandException usage(String synopsis) {
    return CommandException.usage("An argument is missing. Write: " + synopsis);
  }
}
