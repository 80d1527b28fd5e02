package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.client.lock.VarveLock;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands that run a program under a lock. */
final class LockCommands {
  private LockCommands() {}

  /** The arguments that {@code lock} and {@code elect} share. */
  static final class LockOptions {
    @Parameters(
        index = "0",
        paramLabel = "KEY",
        description = "The name of the lock, such as locks/report.")
    private String key = "";

    @Parameters(
        index = "1..*",
        paramLabel = "COMMAND",
        description =
            "The program to run, after --. The program gets the fencing token in"
                + " VARVE_FENCING_TOKEN. Without a program, varve prints the token and holds the"
                + " lock until you interrupt it.")
    private @Nullable List<String> program;

    @Option(
        names = "--ttl",
        paramLabel = "DURATION",
        description = "Time until the lock is free if this process dies (default: 15s).")
    private Duration lease = Duration.ofSeconds(15);

    @Option(
        names = "--kill-after",
        paramLabel = "DURATION",
        description =
            "How long COMMAND may take to exit after this process gets a signal, before"
                + " COMMAND is killed (default: 10s).")
    private Duration grace = Duration.ofSeconds(10);

    @Option(
        names = "--owner",
        paramLabel = "TEXT",
        description =
            "A name that identifies the holder, such as its address (default: host and"
                + " process id).")
    private @Nullable String owner;

    @Option(names = "--show", description = "Only print the current owner and its token.")
    private boolean onlyShows;

    @Option(
        names = "--revoke",
        paramLabel = "TOKEN",
        description = "Only take the lock away from the holder of this token, which --show prints.")
    private @Nullable Long revoked;

    private VarveLock lock(CommandContext context) {
      if (lease.compareTo(Duration.ofSeconds(1)) < 0) {
        throw CommandException.usage("--ttl must be at least 1s.");
      }
      VarveLock lock = context.client().lock(key).lease(lease);
      return owner == null ? lock : lock.owner(owner);
    }

    /** Runs {@code work}, unless the options ask only to revoke or to show the lock. */
    private int run(CommandContext context, ToIntFunction<LockedProgram> work) {
      if (revoked != null) {
        return revoke(context, revoked);
      } else if (onlyShows) {
        return show(context);
      }
      try (var locked =
          new LockedProgram(
              context, lock(context), program == null ? List.of() : program, lease, grace)) {
        return work.applyAsInt(locked);
      }
    }

    private int revoke(CommandContext context, long token) {
      if (program != null || onlyShows) {
        throw CommandException.usage("Specify only one of --revoke, --show and COMMAND.");
      }
      if (!lock(context).revoke(token)) {
        throw new CommandException(
            ExitCode.NOT_FOUND, "%s is not held with token %s. See --show.".formatted(key, token));
      }
      return ExitCode.OK.code;
    }

    private int show(CommandContext context) {
      if (program != null) {
        throw CommandException.usage("Specify --show or COMMAND, not both.");
      }
      VarveLock.Holder holder =
          lock(context)
              .holder()
              .orElseThrow(() -> new CommandException(ExitCode.NOT_FOUND, key + " has no holder."));
      context.print(JsonFields.of("owner", holder.owner()).and("token", holder.token()));
      return ExitCode.OK.code;
    }
  }

  @Command(
      name = "lock",
      description = "Runs a command while holding a lock. Stops the command if the lock is lost.",
      customSynopsis = "varve lock [OPTIONS] KEY [-- COMMAND...]")
  static int lock(
      @Mixin CommandContext context,
      @Mixin LockOptions options,
      @Option(
              names = "--timeout",
              paramLabel = "DURATION",
              description =
                  "Exit with 3 if the lock is not acquired within this time. 0s tries once.")
          @Nullable Duration timeout) {
    return options.run(context, program -> program.run(timeout).orElse(ExitCode.CONFLICT.code));
  }

  @Command(
      name = "elect",
      description =
          "Runs a command while this process is the leader, and runs it again each time"
              + " the process regains the leadership.",
      customSynopsis = "varve elect [OPTIONS] KEY [-- COMMAND...]")
  static int elect(@Mixin CommandContext context, @Mixin LockOptions options) {
    return options.run(
        context,
        program -> {
          OptionalInt code = OptionalInt.empty();
          while (code.isEmpty()) {
            code = program.campaign();
          }
          return code.getAsInt();
        });
  }
}
