package io.varve.cli;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.KeyEscaping;
import io.varve.cli.output.Printer;
import io.varve.cli.output.Secrets;
import io.varve.cli.release.DocumentSyntax;
import io.varve.cli.release.Rollout;
import io.varve.cli.release.RolloutOptions;
import io.varve.client.ConditionalTransaction;
import io.varve.client.ForbiddenException;
import io.varve.client.OperationResult.RangeDeleted;
import io.varve.client.VarveClient;
import io.varve.client.VarveCondition;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.history.KeyHistory;
import io.varve.client.history.KeyVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Commands for single keys. */
final class KeyCommands {
  /**
   * The size of the largest value to read, which is the highest limit that a server can be
   * configured with.
   */
  private static final int MAX_VALUE_BYTES = 512 << 20;

  private KeyCommands() {}

  @Command(name = "get", description = "Prints the value of a key.")
  static void get(
      @Mixin CommandContext context,
      @Mixin AsOfOptions asOf,
      @Parameters(paramLabel = "KEY") VarveKey key) {
    VarveEntry entry = asOf.of(context.clientForOneRead()).get(key).orElseThrow(() -> missing(key));
    Printer printer = context.printer();
    if (!printer.isText()) {
      printer.one(CommandOutput.entry(entry));
    } else if (context.shell().printsToTerminal()) {
      // The printer escapes the text, and ends its last line.
      String text = KeyEscaping.write(entry.value().bytes()).replace("\r\n", "\n");
      printer.one(new CommandOutput(new JsonFields(), text.replaceFirst("\n\\z", "")));
    } else {
      printer.raw(entry.value().bytes());
    }
  }

  private static CommandException missing(VarveKey key) {
    return new CommandException(
        ExitCode.NOT_FOUND, "There is no key " + KeyEscaping.writeLine(key) + '.');
  }

  @Command(name = "put", description = "Writes a key. Without VALUE, reads standard input.")
  static ExitCode put(
      @Mixin CommandContext context,
      @Mixin RolloutOptions rollout,
      @Mixin DocumentSyntax.CheckOption syntax,
      @Mixin MessageOption message,
      @Parameters(paramLabel = "KEY") VarveKey key,
      @Parameters(arity = "0..1", paramLabel = "VALUE") @Nullable String text,
      @Option(names = "--file", paramLabel = "FILE", description = "Read the value from this file.")
          @Nullable Path file,
      @Option(
              names = "--content-type",
              paramLabel = "TYPE",
              description = "Content type, such as image/png.")
          @Nullable String contentType,
      @Option(
              names = "--ttl",
              paramLabel = "DURATION",
              description = "Time until the key expires, such as 30m.")
          @Nullable Duration ttl,
      @Option(names = "--if-absent", description = "Write only if the key does not exist.")
          boolean ifAbsent,
      @Option(
              names = "--if-revision",
              paramLabel = "N",
              description = "Proceed only if the key was last written at this revision.")
          @Nullable Long ifRevision)
      throws IOException, InterruptedException {
    if (text != null && file != null) {
      throw CommandException.usage("Specify VALUE or --file, not both.");
    }
    VarveValue value =
        text != null ? VarveValue.text(text) : VarveValue.of(read(context.shell().in(), file));
    value = contentType == null ? value : value.as(contentType);
    value = ttl == null ? value : value.expiringAfter(ttl);
    List<VarveCondition> conditions = unchanged(key, ifRevision);
    if (ifAbsent) {
      conditions.add(new VarveCondition.Exists(key, false));
    }
    if (file != null) {
      syntax.check(file.toString(), value);
    }
    syntax.check(key.toString(), value);
    var put = new VarveOperation.Put(key, value);
    LongSupplier write =
        () ->
            conditions.isEmpty()
                ? message.client(context).put(key, put.value()).revision()
                : run(message.client(context), conditions, put).revision();
    if (!rollout.check()) {
      context.print(JsonFields.of("revision", write.getAsLong()));
      return ExitCode.OK;
    }
    Rollout.Result result =
        context
            .rollout(VarveScan.key(key), rollout)
            .run(() -> new Rollout.Change(write.getAsLong(), true));
    context.printer().one(result.output());
    return result.exitCode();
  }

  @Command(
      name = "del",
      aliases = "delete",
      description = "Deletes a key, or all keys with a prefix.")
  static ExitCode del(
      @Mixin CommandContext context,
      @Mixin MessageOption message,
      @Mixin KeyOrPrefix named,
      @Mixin ConfirmOption confirmation,
      @Option(
              names = "--if-revision",
              paramLabel = "N",
              description = "Proceed only if the key was last written at this revision.")
          @Nullable Long ifRevision) {
    VarveKey prefix = named.prefix();
    if (named.isEmpty() || (prefix != null && ifRevision != null)) {
      throw CommandException.usage("Specify either KEY or --prefix; --if-revision requires KEY.");
    }
    VarveKey key = named.key(context);
    ConditionalTransaction.Result done;
    RangeDeleted deleted;
    if (key != null) {
      done =
          run(message.client(context), unchanged(key, ifRevision), new VarveOperation.Delete(key));
      deleted = new RangeDeleted(done.results().deleted(0) ? 1 : 0, false);
    } else {
      VarveScan range = VarveScan.prefix(Objects.requireNonNull(prefix));
      if (confirmation.asks(context)) {
        confirmDeletion(context, range);
      }
      done = run(message.client(context), List.of(), new VarveOperation.DeleteRange(range));
      deleted = counted(context, range, done);
    }
    if (deleted.more()) {
      context.tell("All keys with the prefix were deleted; the count is a lower bound.");
    }
    context.print(
        JsonFields.of("revision", done.revision())
            .and("keys", deleted.keys())
            .and("more", deleted.more()));
    return deleted.keys() == 0 ? ExitCode.NOT_FOUND : ExitCode.OK;
  }

  /**
   * Returns the number of keys that a delete has removed. The server stops counting at 1,000 keys,
   * so a larger number is counted at the revision before the delete.
   */
  private static RangeDeleted counted(
      CommandContext context, VarveScan range, ConditionalTransaction.Result done) {
    RangeDeleted first = done.results().deletedRange(0);
    try {
      return first.more()
          ? new RangeDeleted(context.client().at(done.revision() - 1).count(range), false)
          : first;
    } catch (VarveException _) {
      return first; // the delete is committed, so the command must not fail
    }
  }

  private static void confirmDeletion(CommandContext context, VarveScan range) {
    try (Stream<VarveKey> keys = context.client().keys(range.pageSize(KeyPreview.SHOWN_KEYS))) {
      List<VarveKey> first = keys.limit(KeyPreview.SHOWN_KEYS).toList();
      new KeyPreview(first, context.client().count(range))
          .confirm(context, "This deletes %s keys.");
    } catch (ForbiddenException _) {
      context.confirm("This deletes all keys with the prefix.");
    }
  }

  @Command(name = "history", description = "Lists the versions of a key, newest first.")
  static void history(
      @Mixin CommandContext context,
      @Mixin Secrets.RevealOption reveal,
      @Parameters(paramLabel = "KEY") VarveKey key,
      @Option(names = "--limit", paramLabel = "N", description = "Maximum number of versions.")
          @Nullable Integer limit) {
    VarveClient client = context.clientForOneRead();
    Printer printer = context.printer();
    KeyHistory history = client.history(key, limit);
    List<KeyVersion> versions = new ArrayList<>(history.versions());
    int shown = versions.size();
    Secrets secrets = reveal.of(context::caller);
    if (history.more() && printer.isPretty()) { // the oldest shown version needs a predecessor
      versions.addAll(client.history(key, 1, versions.getLast().revision()).versions());
    }
    printer.table(
        CommandOutput.commitHeader("VALUE"),
        IntStream.range(0, shown)
            .mapToObj(
                i ->
                    secrets.version(
                        key,
                        versions.get(i),
                        i + 1 < versions.size() ? versions.get(i + 1).written() : null)));
    if (shown == 0) {
      throw missing(key);
    }
  }

  private static List<VarveCondition> unchanged(VarveKey key, @Nullable Long revision) {
    List<VarveCondition> conditions = new ArrayList<>();
    if (revision != null) {
      conditions.add(new VarveCondition.OfRevision(key, VarveCondition.Comparison.EQ, revision));
    }
    return conditions;
  }

  /** Runs a transaction whose conditions must hold. */
  private static ConditionalTransaction.Result run(
      VarveClient client, List<VarveCondition> conditions, VarveOperation operation) {
    ConditionalTransaction.Result done =
        client.run(new ConditionalTransaction(conditions, List.of(operation), List.of(), null));
    if (!done.succeeded()) {
      throw new CommandException(
          ExitCode.CONFLICT,
          "Nothing was written: the condition (--if-absent or --if-revision) does not hold for the"
              + " key.");
    }
    return done;
  }

  private static byte[] read(InputStream standardInput, @Nullable Path file) throws IOException {
    try (InputStream in = file == null ? standardInput : Files.newInputStream(file)) {
      byte[] value = in.readNBytes(MAX_VALUE_BYTES + 1);
      if (value.length > MAX_VALUE_BYTES) {
        throw CommandException.usage(
            "The value exceeds 512 MiB, the most that a server can accept.");
      }
      return value;
    }
  }
}
