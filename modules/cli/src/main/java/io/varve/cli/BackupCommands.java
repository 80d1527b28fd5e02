package io.varve.cli;

import io.varve.cli.files.DraftFile;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.Printer;
import io.varve.client.VarveScan;
import io.varve.client.admin.RestoreReport;
import io.varve.client.admin.VarveAdmin;
import io.varve.client.history.HistoryPoint;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands that save, list, verify and restore backups. */
final class BackupCommands {
  private static final Pattern CHECKPOINT_ID = Pattern.compile("\\d{8}T\\d{6}Z-r\\d+(-\\d+)?");
  private static final Pattern URL = Pattern.compile("(s3|file):.*|\\w\\w+://.*");
  private static final int BUFFER_BYTES = 256 << 10;

  private BackupCommands() {}

  @Command(
      name = "backup",
      description = "Saves the store to a file, and lists and verifies backups.",
      customSynopsis = {
        "varve backup [OPTIONS] FILE",
        "       varve backup [OPTIONS] list [URL]",
        "       varve backup [OPTIONS] verify FILE|URL",
        "       varve backup new-key KEYSET"
      })
  static ExitCode backup(
      @Mixin CommandContext context,
      @Mixin KeysetOptions keyset,
      @Parameters(
              paramLabel = "FILE|ACTION",
              description =
                  "The file to write, or an action. verify exits with 3 if the backup is"
                      + " damaged. new-key creates a keyset, or adds a new primary key to it.")
          String first,
      @Parameters(
              arity = "0..1",
              paramLabel = "FILE|URL",
              description =
                  "The backup to read without a server: a file, s3://bucket/path or"
                      + " file:/directory.")
          @Nullable String backup,
      @Option(names = "--force", description = "Replace FILE if it exists.") boolean force,
      @Option(
              names = "--endpoint",
              paramLabel = "URL",
              description = "The S3 server (default: VARVE_BACKUP_ENDPOINT, or AWS).")
          @Nullable String endpoint,
      @Option(
              names = "--region",
              paramLabel = "NAME",
              description = "The region of the bucket (default: VARVE_BACKUP_REGION).")
          @Nullable String region)
      throws IOException {
    var environment = context.shell().environment();
    BackupCheck.Keys keys = keyset.keys(context);
    var location =
        backup != null && URL.matcher(backup).matches()
            ? new BackupCheck.Location(
                backup,
                endpoint == null ? environment.get("VARVE_BACKUP_ENDPOINT") : endpoint,
                region == null ? environment.get("VARVE_BACKUP_REGION") : region,
                keys)
            : null;
    if (location == null && (endpoint != null || region != null)) {
      throw CommandException.usage(
          "--endpoint and --region need the URL of a backup, such as s3://bucket/path.");
    }
    switch (first) {
      case "list", "ls" -> {
        if (location == null && backup != null) {
          throw CommandException.usage(
              "Name a URL such as s3://bucket/path or file:/directory, or omit the URL to"
                  + " list the server's own backup.");
        }
        return printList(
            context,
            location == null
                ? JsonFields.parse(context.admin().backups().json())
                : context.backupCheck().list(location));
      }
      case "new-key" -> newKey(context, backup);
      case "verify" -> {
        if (location != null) {
          verify(context, location);
        } else if (backup != null) {
          context.print(verify(context, Path.of(backup), keys));
        } else {
          throw CommandException.usage(
              "Name the backup: varve backup verify FILE, or varve backup verify URL.");
        }
      }
      default -> {
        if (backup != null || first.equals("-") || URL.matcher(first).matches()) {
          throw CommandException.usage("Name one file to write, or the action list or verify.");
        }
        context.print(save(context, Path.of(first).toAbsolutePath(), force, keys));
      }
    }
    return ExitCode.OK;
  }

  /**
   * Downloads a backup to a temporary file, and gives the file its final name only after the file
   * is complete, verified and synced.
   */
  private static JsonNode save(
      CommandContext context, Path file, boolean force, BackupCheck.Keys keys) throws IOException {
    requireWritable(file, force);
    try (DraftFile draft = new DraftFile(file)) {
      download(context, draft.path());
      JsonNode manifest = verifyIfReadable(context, draft.path(), keys);
      requireWritable(file, force);
      draft.renameDurably();
      return manifest;
    }
  }

  private static void requireWritable(Path file, boolean force) {
    if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
        throw CommandException.usage(file + " is not a regular file. Name another file.");
      }
      if (!force) {
        throw CommandException.usage(
            file + " exists. Name another file, or replace it with --force.");
      }
    } else if (!Files.isDirectory(Objects.requireNonNull(file.getParent()))) {
      throw CommandException.usage(
          "The directory " + file.getParent() + " does not exist. Create it first.");
    }
  }

  private static void download(CommandContext context, Path partial) {
    try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE);
        ByteProgress progress = new ByteProgress(context.shell(), "Downloading")) {
      OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
      var _ = context.admin().downloadBackup(out, progress);
      out.flush();
      channel.force(true);
    } catch (IOException e) {
      throw CommandException.usage(
          "Cannot write to %s (%s). Free disk space there, or name a file on another disk."
              .formatted(partial.getParent(), e.getMessage()));
    }
  }

  private static JsonNode verify(CommandContext context, Path file, BackupCheck.Keys keys)
      throws IOException {
    if (Files.notExists(file) || Files.isDirectory(file)) {
      throw new CommandException(ExitCode.NOT_FOUND, "There is no file " + file + '.');
    }
    try (InputStream archive = Files.newInputStream(file);
        ByteProgress progress = new ByteProgress(context.shell(), "Verifying")) {
      return context
          .backupCheck()
          .verifyArchive(progress.counting(archive, Files.size(file)), keys);
    }
  }

  private static void verify(CommandContext context, BackupCheck.Location location) {
    JsonNode verified;
    try (ByteProgress progress = new ByteProgress(context.shell(), "Verifying")) {
      verified = context.backupCheck().verify(location, bytes -> progress.add(bytes, -1));
    }
    var _ = printList(context, verified);
  }

  /**
   * Prints the error of the backup, if there is an error, and then a line for each range that can
   * be restored.
   */
  private static ExitCode printList(CommandContext context, JsonNode listing) {
    List<String> columns =
        List.of("storeId", "fromRevision", "fromTime", "toRevision", "toTime", "current");
    List<JsonNode> lines = new ArrayList<>();
    for (JsonNode store : listing.path("stores")) {
      for (JsonNode range : store.path("ranges")) {
        JsonFields line = JsonFields.of("storeId", store.path("storeId"));
        line.setAll(range.asObject());
        lines.add(line.and("current", store.path("current").asBoolean(false)));
      }
    }
    if (listing.hasNonNull("error")) {
      context.tell(listing.path("error").asString());
    }
    Printer printer = context.printer();
    if (printer.isText()) {
      printer.elements(columns, lines.stream());
    } else {
      printer.one(CommandOutput.of(listing));
    }
    if (listing.hasNonNull("error")) {
      return ExitCode.CONFLICT;
    }
    if (lines.isEmpty()) {
      throw new CommandException(
          ExitCode.NOT_FOUND,
          "The backup at %s has no complete checkpoint. Check the URL, or wait for the first upload."
              .formatted(listing.path("url").asString()));
    }
    return ExitCode.OK;
  }

  @Command(
      name = "restore",
      description =
          "Replaces the store with a checkpoint, a backup file, or an earlier state"
              + " from the server's continuous backup.")
  static void restore(
      @Mixin CommandContext context,
      @Mixin KeysetOptions keyset,
      @Parameters(
              arity = "0..1",
              paramLabel = "ID|FILE",
              description = "A checkpoint on the server, or a file to upload.")
          @Nullable String source,
      @Option(
              names = "--to",
              paramLabel = "TIME|REVISION",
              description =
                  "Restore this state from the continuous backup: a revision, "
                      + TimeArgument.FORMS)
          @Nullable HistoryPoint to,
      @Option(
              names = "--from",
              paramLabel = "STORE",
              description =
                  "The id of the store in the continuous backup to restore from (default: the"
                      + " current store). Without --to, the newest state of that store is"
                      + " restored.")
          @Nullable String from,
      @Option(
              names = "--replace",
              paramLabel = "STORE",
              description = "The id of the current store, to confirm without a prompt.")
          @Nullable String replaced,
      @Option(
              names = "--force",
              description =
                  "Restore even if the current store cannot be saved first, either in the"
                      + " continuous backup or in a checkpoint.")
          boolean force)
      throws IOException {
    if ((source == null) == (to == null && from == null)) {
      throw CommandException.usage(
          "Name either a checkpoint or a file, or a moment with --to or --from.");
    }
    VarveAdmin admin = force ? context.admin().forcingRestores() : context.admin();
    RestoreReport restored;
    if (source == null) {
      HistoryPoint moment =
          to instanceof HistoryPoint.AtTag
              ? HistoryPoint.of(TagCommands.revisionOf(context, to, VarveScan.all()))
              : to;
      restored = admin.restoreTo(moment, from, confirmed(context, replaced));
    } else if (CHECKPOINT_ID.matcher(source).matches()) {
      restored = admin.restoreCheckpoint(source, confirmed(context, replaced));
    } else if (URL.matcher(source).matches()) {
      throw CommandException.usage(
          "A running server restores only from its own varve.backup.url: use --to or --from. To"
              + " restore from another URL, start the server with --varve.restore=URL.");
    } else {
      restored = upload(context, admin, Path.of(source), replaced, keyset.keys(context));
    }
    restored.warnings().forEach(warning -> context.tell("Warning: " + warning));
    ObjectNode result = JsonFields.parse(restored.json());
    context.print(context.printer().isText() ? result.without("warnings") : result);
  }

  /**
   * Uploads a backup file. The file is verified first, because verifying is faster than uploading
   * and shows the user what the file contains.
   */
  private static RestoreReport upload(
      CommandContext context,
      VarveAdmin admin,
      Path file,
      @Nullable String replaced,
      BackupCheck.Keys keys)
      throws IOException {
    JsonNode manifest = verifyIfReadable(context, file, keys);
    if (replaced == null && manifest.has("storeId")) {
      ObjectNode shown = ((ObjectNode) manifest).retain("storeId", "revision", "createdAt", "keys");
      context.tell("The backup has " + CommandOutput.element(shown).text());
    }
    String storeId = confirmed(context, replaced);
    try (ByteProgress progress = new ByteProgress(context.shell(), "Uploading")) {
      return admin.restoreBackup(file, storeId, progress);
    }
  }

  /**
   * Returns the id of the store to replace. If {@code given} is null, the user is asked to type the
   * id.
   */
  private static String confirmed(CommandContext context, @Nullable String given) {
    if (given != null) {
      return given;
    }
    String open = context.admin().storeId();
    String question = "This replaces store " + open + " and all its data. Type its id to confirm: ";
    if (!open.equals(context.ask(question))) {
      throw CommandException.usage(
          "Nothing was restored: the input does not match the id of the store.");
    }
    return open;
  }

  /** A machine that only carries encrypted backups should not need their key. */
  private static JsonNode verifyIfReadable(CommandContext context, Path file, BackupCheck.Keys keys)
      throws IOException {
    if (keys.keysetFile() != null
        || !Files.isRegularFile(file)
        || !context.backupCheck().isEncrypted(file)) {
      return verify(context, file, keys);
    }
    context.tell(
        "The backup is encrypted, and was not verified here. To verify it, add --keyset-file.");
    return JsonFields.of("encrypted", true).and("bytes", Files.size(file));
  }

  private static void newKey(CommandContext context, @Nullable String name) throws IOException {
    if (name == null) {
      throw CommandException.usage("Name the file: varve backup new-key KEYSET.");
    }
    Path named = Path.of(name);
    Path file = Files.exists(named) ? named.toRealPath() : named.toAbsolutePath();
    requireWritable(file, true);
    Path lock = Path.of(file + ".lock");
    try {
      Files.createFile(lock);
    } catch (FileAlreadyExistsException _) {
      throw new CommandException(
          ExitCode.CONFLICT,
          "Another command is changing the keyset. If there is none, delete " + lock + ".");
    }
    boolean exists = Files.exists(file);
    try {
      DraftFile.write(file, context.backupCheck().newKey(exists ? file : null));
    } finally {
      Files.delete(lock);
    }
    context.tell(
        (exists ? "Added a new primary key; the older keys still decrypt." : "Created the keyset.")
            + " Keep a copy of the file elsewhere: without it, no backup can be restored.");
  }

  /** The options for encrypted backups. */
  static final class KeysetOptions {
    @Option(
        names = "--keyset-file",
        paramLabel = "KEYSET",
        description = "The keys of an encrypted backup (default: VARVE_BACKUP_KEYSETFILE).")
    private @Nullable Path file;

    @Option(
        names = "--allow-unencrypted",
        description = "With a keyset, also accept what is not encrypted.")
    private boolean allowsUnencrypted;

    BackupCheck.Keys keys(CommandContext context) {
      String variable = context.shell().environment().get("VARVE_BACKUP_KEYSETFILE");
      return new BackupCheck.Keys(
          file == null && variable != null ? Path.of(variable) : file, allowsUnencrypted);
    }
  }
}
