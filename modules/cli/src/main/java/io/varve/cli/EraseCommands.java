package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.client.ForbiddenException;
import io.varve.client.VarveKey;
import io.varve.client.VarveScan;
import io.varve.client.admin.EraseOptions;
import io.varve.client.admin.ErasureInfo;
import io.varve.client.admin.VarveAdmin;
import io.varve.client.history.ChangedEntry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** Commands that remove old versions from every file of every node. */
final class EraseCommands {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  /** The kinds of obstacles that stay until the user removes them. */
  private static final Set<String> LASTING = Set.of("HOLD", "CHECKPOINT");

  /** The members of an erasure's JSON that the text gives in lines of their own. */
  private static final List<String> LISTS =
      List.of("waitingFor", "copiesOutside", "tags", "queues");

  private EraseCommands() {}

  @Command(
      name = "erase",
      description = {
        "Removes the old versions of a key or a prefix from every file of every node.",
        "Exits with 1 if it finds no old value, and with 3 if the erasure is still pending. The"
            + " server then continues the erasure in the background. A continuous backup keeps an"
            + " erasure pending until varve.backup.keep-age has passed."
      })
  static ExitCode erase(
      @Mixin CommandContext context,
      @Mixin KeyOrPrefix named,
      @Mixin MessageOption message,
      @Mixin ConfirmOption confirmation,
      @Option(
              names = "--all",
              description =
                  "Erase the current values too, by deleting the keys, and the jobs of queues with"
                      + " these names, first.")
          boolean isAll,
      @Option(
              names = "--wait",
              paramLabel = "DURATION",
              defaultValue = "1m",
              description = "How long to wait for the nodes (default: ${DEFAULT-VALUE}).")
          Duration wait)
      throws InterruptedException {
    VarveKey key = named.name(context);
    VarveKey prefix = named.prefix();
    if (key == null && prefix == null) {
      throw CommandException.usage("Specify KEY or --prefix.");
    }
    var options =
        new EraseOptions(key == null ? Objects.requireNonNull(prefix) : key, key == null, isAll);
    if (!confirmation.isConfirmed()) {
      confirm(context, options);
    }
    ErasureInfo ordered = message.client(context).admin().erase(options);
    ErasureInfo erasure = await(context.admin(), ordered, wait);
    ErasureInfo.Found found = ordered.found();
    context.printer().one(describe(erasure, found));
    if (context.printer().isText()) {
      if (waitsOnlyForBackup(erasure)) {
        context.tell("No node has the data any more, but the backup does.");
      }
      erasure.copiesOutside().forEach(context::tell);
    }
    if (found != null) {
      notesOn(found).forEach(context::tell);
      if (found.oldValues() == 0) {
        return ExitCode.NOT_FOUND;
      }
    }
    return erasure.done() ? ExitCode.OK : ExitCode.CONFLICT;
  }

  /** Returns what a user may not expect: the tags that change, and the data that stays. */
  private static List<String> notesOn(ErasureInfo.Found found) {
    List<String> notes = new ArrayList<>();
    if (!found.tags().isEmpty()) {
      notes.add(
          "These tags refuse the erased keys from now on: " + String.join(", ", found.tags()));
    }
    if (found.oldValues() == 0) {
      String hint = found.queues().isEmpty() ? " Check the spelling; a prefix needs --prefix." : "";
      notes.add(
          "No old value was found."
              + (found.currentValues() == 0
                  ? hint
                  : " Current values stay; to erase them, add --all.")
              + " The files are still cleared of pruned values and finished jobs with this name.");
    }
    if (!found.queues().isEmpty()) {
      notes.add(
          "These queues keep their jobs: %s. To erase the jobs of a queue, run varve erase NAME --all."
              .formatted(String.join(", ", found.queues())));
    }
    return notes;
  }

  private static void confirm(CommandContext context, EraseOptions options) {
    if (options.isPrefix()) {
      try (Stream<ChangedEntry> entries =
          context.client().changedSince(VarveScan.prefix(options.key()), 0)) {
        KeyPreview.of(entries.iterator(), ChangedEntry::key).show(context);
      } catch (ForbiddenException _) {
        // An admin need not be allowed to read the keys.
      }
    }
    context.confirm(
        "This erases %s of %s permanently, also from tags."
            .formatted(
                options.all() ? "all versions and queued jobs" : "the old versions",
                options.isPrefix() ? "all keys with the prefix" : "the key"));
  }

  /**
   * Waits until the erasure is done, until the erasure is blocked by a hold or a checkpoint that
   * the user must remove, until only the backup keeps the data, or until the time limit passes.
   */
  private static ErasureInfo await(VarveAdmin admin, ErasureInfo ordered, Duration limit)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    ErasureInfo erasure = ordered;
    while (!erasure.done()
        && !needsUser(erasure)
        && !waitsOnlyForBackup(erasure)
        && System.nanoTime() - startNanos < limit.toNanos()) {
      Thread.sleep(POLL_INTERVAL);
      erasure =
          admin.erasures().stream()
              .filter(listed -> listed.revision() == ordered.revision())
              .findAny()
              .orElse(erasure);
    }
    return erasure;
  }

  private static boolean needsUser(ErasureInfo erasure) {
    return erasure.waitingFor().stream().anyMatch(obstacle -> LASTING.contains(obstacle.kind()));
  }

  /** A backup's obstacle names a store only if the obstacle lasts. */
  private static boolean waitsOnlyForBackup(ErasureInfo erasure) {
    return !erasure.done()
        && erasure.waitingFor().stream()
            .allMatch(obstacle -> obstacle.kind().equals("BACKUP") && obstacle.name() != null);
  }

  @Command(
      name = "erasures",
      description =
          "Lists the erasures and their obstacles. Exits with 3 if an erasure is pending.")
  static ExitCode erasures(@Mixin CommandContext context) {
    List<ErasureInfo> erasures = context.admin().erasures();
    var _ = context.printer().all(erasures.stream().map(erasure -> describe(erasure, null)));
    return erasures.stream().allMatch(ErasureInfo::done) ? ExitCode.OK : ExitCode.CONFLICT;
  }

  /**
   * Describes an erasure. The text has one line for the erasure, and one line for each obstacle.
   */
  private static CommandOutput describe(ErasureInfo erasure, ErasureInfo.@Nullable Found found) {
    ObjectNode json = JsonFields.parse(erasure.json());
    if (found != null) {
      json.put("oldValues", found.oldValues())
          .put("currentValues", found.currentValues())
          .remove("found");
      found.tags().forEach(json.putArray("tags")::add);
      found.queues().forEach(json.putArray("queues")::add);
    }
    String line = CommandOutput.element(json.deepCopy().without(LISTS)).text();
    return new CommandOutput(
        json,
        line
            + erasure.waitingFor().stream()
                .map(obstacle -> "\n  " + obstacle.detail())
                .collect(Collectors.joining()));
  }
}
