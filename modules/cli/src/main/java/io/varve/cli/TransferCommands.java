package io.varve.cli;

import io.varve.cli.files.DraftFile;
import io.varve.cli.formats.CountingEntryIterator;
import io.varve.cli.formats.EntryCache;
import io.varve.cli.formats.EntryFormat;
import io.varve.cli.formats.EntrySource;
import io.varve.cli.formats.EtcdApiImport;
import io.varve.cli.formats.EtcdDumpReader;
import io.varve.cli.formats.EtcdGateway;
import io.varve.cli.formats.EtcdKeyImport;
import io.varve.cli.formats.EtcdSource;
import io.varve.cli.formats.ImportResumeFile;
import io.varve.cli.formats.SkippedEntries;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.KeyEscaping;
import io.varve.cli.output.Plurals;
import io.varve.cli.output.Secrets;
import io.varve.cli.release.KeyDirectory;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.admin.NodeLimits;
import io.varve.client.bulk.BulkLoadException;
import io.varve.client.internal.TextReader;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.json.JsonMapper;

/** Commands that copy entries between files and a store. */
final class TransferCommands {
  private static final String ENTRIES = "entries";
  private static final int BUFFER_BYTES = 1 << 16;

  private TransferCommands() {}

  @Command(
      name = "export",
      description =
          "Exports the entries of one revision to a directory, or to a .ndjson or .csv file. Add"
              + " .gz to the file name to compress the file.")
  static void exportEntries(
      @Mixin CommandContext context,
      @Mixin AsOfOptions asOf,
      @Parameters(
              arity = "0..1",
              paramLabel = "FILE",
              description =
                  "A file, or a directory for varve apply, as in config/ (default: standard"
                      + " output).")
          @Nullable String target,
      @Option(
              names = "--force",
              description =
                  "Replace the files of a directory, and delete those that have no key. Replace a"
                      + " file even with an empty export.")
          boolean force,
      @Option(
              names = "--prefix",
              paramLabel = "PREFIX",
              description = "Only keys with this prefix.")
          @Nullable VarveKey prefix,
      @Mixin KeyBoundsOptions bounds,
      @Option(names = "--format", paramLabel = "FORMAT", description = "ndjson or csv.")
          @Nullable EntryFormat chosen)
      throws IOException {
    Path path = target == null ? null : Path.of(target);
    boolean endsWithSlash = target != null && target.endsWith("/");
    if (path == null || !(endsWithSlash || Files.isDirectory(path))) {
      exportFile(context, asOf, path, bounds.scan(prefix), chosen, force);
      return;
    } else if (prefix == null || chosen != null) {
      throw CommandException.usage(
          "An export to a directory needs --prefix, and takes no --format.");
    }
    var directory = new KeyDirectory(path, prefix);
    try (var entries = RangeCommands.entries(context.client(), asOf, bounds.scan(prefix))) {
      context.print(JsonFields.of(ENTRIES, directory.write(entries.iterator(), force)));
    }
    var secrets = new Secrets(context.caller().secrets());
    if (directory.list().files().keySet().stream().anyMatch(secrets::hides)) {
      context.tell(
          "Warning: the directory has secrets in plain text. Keep them out of version control.");
    }
  }

  private static void exportFile(
      CommandContext context,
      AsOfOptions asOf,
      @Nullable Path file,
      VarveScan scan,
      @Nullable EntryFormat chosen,
      boolean isForced)
      throws IOException {
    if (chosen == null
        && file != null
        && !file.toString().matches("(?i).*\\.(ndjson|csv)(\\.gz)?")) {
      throw CommandException.usage(
          "The file name must end with .ndjson or .csv, optionally followed by .gz. For another"
              + " name, specify --format.");
    }
    EntryFormat format = chosen == null ? EntryFormat.of(file) : chosen;
    if (format == EntryFormat.ETCD || format == EntryFormat.CONSUL) {
      throw CommandException.usage("The format must be ndjson or csv.");
    }

    try (Stream<VarveEntry> found = RangeCommands.entries(context.client(), asOf, scan)) {
      if (file == null) {
        ShellEnvironment shell = context.shell();
        var _ = write(found.iterator(), format, shell.out(), shell.printsToTerminal(), shell);
      } else if (Files.exists(file) && !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
        try (OutputStream pipe = create(file, file)) {
          var _ = write(found.iterator(), format, pipe, false, context.shell());
        }
      } else {
        long entries = replace(file, found.iterator(), format, context.shell(), isForced);
        context.print(JsonFields.of(ENTRIES, entries));
      }
    }
    QueueCommands.tellLeftOut(context, scan, "The export does not contain");
  }

  /**
   * Writes the export to a temporary file and then renames that file, so that a failed export
   * leaves an existing file intact.
   */
  private static long replace(
      Path file,
      Iterator<VarveEntry> entries,
      EntryFormat format,
      ShellEnvironment shell,
      boolean isForced)
      throws IOException {
    try (DraftFile draft = new DraftFile(file)) {
      long written;
      try (OutputStream out = create(draft.path(), file)) {
        written = write(entries, format, out, false, shell);
      }
      if (written == 0 && !isForced && hasOtherContent(file, draft.path())) {
        throw new CommandException(
            ExitCode.NOT_FOUND,
            "The range has no keys, so %s was left alone. Check the spelling, or add --force."
                .formatted(file));
      }
      draft.keepMode();
      draft.renameDurably();
      return written;
    }
  }

  private static boolean hasOtherContent(Path file, Path other) throws IOException {
    return Files.exists(file) && Files.size(file) > 0 && Files.mismatch(file, other) >= 0;
  }

  /** Opens {@code file}, and compresses if the name of {@code target} asks for it. */
  private static OutputStream create(Path file, Path target) throws IOException {
    boolean isCompressed = target.toString().toLowerCase(Locale.ROOT).endsWith(".gz");
    OutputStream out = Files.newOutputStream(file);
    return isCompressed ? new GZIPOutputStream(out, BUFFER_BYTES) : out;
  }

  private static long write(
      Iterator<VarveEntry> entries,
      EntryFormat format,
      OutputStream out,
      boolean isTerminal,
      ShellEnvironment shell)
      throws IOException {
    try (ProgressMeter progress = new ProgressMeter(shell)) {
      var lines = new BufferedOutputStream(out, BUFFER_BYTES);
      lines.write(format.header().getBytes(StandardCharsets.UTF_8));
      while (entries.hasNext()) {
        String line = format.write(entries.next());
        lines.write(
            (isTerminal ? KeyEscaping.forTerminal(line) : line).getBytes(StandardCharsets.UTF_8));
        progress.add(1);
      }
      lines.write(format.endMark(progress.done()).getBytes(StandardCharsets.UTF_8));
      lines.flush();
      return progress.done();
    }
  }

  @Command(
      name = "import",
      description = {
        "Imports the entries of a file or of a running etcd. Overwrites existing keys.",
        "If the import of a file is interrupted, the same command resumes it."
      })
  static ExitCode importEntries(
      @Mixin CommandContext context,
      @Mixin ConfirmOption confirmation,
      @Mixin MessageOption message,
      @Parameters(
              arity = "0..1",
              paramLabel = "FILE",
              description =
                  "The file to import (default: standard input). With --from etcd, this can also be"
                      + " the URL of a running etcd, such as http://host:2379. The connection to"
                      + " etcd uses ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY and ETCDCTL_USER.")
          @Nullable String source,
      @Option(
              names = "--from",
              paramLabel = "FORMAT",
              description =
                  "${COMPLETION-CANDIDATES}. etcd is the output of 'etcdctl get --prefix -w"
                      + " json', and consul is the output of 'consul kv export'.")
          @Nullable EntryFormat chosen,
      @Option(
              names = "--no-end-mark",
              description =
                  "Accept a file that lacks the end mark, which is the last line of a complete"
                      + " export.")
          boolean noEndMark,
      @Option(
              names = "--empty-values",
              description = "Accept a dump of etcd whose values are all empty.")
          boolean takesEmptyDumps,
      @Option(
              names = "--etcd-api",
              description =
                  "With --from etcd, import into the server's etcd API, including versions and"
                      + " leases. The server's revision is raised above the revision of the"
                      + " source.")
          boolean isForEtcdApi)
      throws IOException {
    boolean isAddress = source != null && source.matches("https?://.*");
    if (isAddress && chosen != EntryFormat.ETCD) {
      throw CommandException.usage("Only --from etcd takes an address.");
    }
    if (isForEtcdApi && (chosen != EntryFormat.ETCD || message.isPresent())) {
      throw CommandException.usage("--etcd-api needs --from etcd, and takes no --message.");
    }
    Path file = source == null || source.equals("-") || isAddress ? null : Path.of(source);
    EntryFormat format = chosen == null ? EntryFormat.of(file) : chosen;
    NodeLimits limits = context.admin().limits();
    var skipped = new SkippedEntries(limits.keyBytes(), limits.valueBytes(), takesEmptyDumps);
    Path regular = file != null && Files.isRegularFile(file) ? file.toRealPath() : null;
    String storeId = context.admin().storeId();
    if (isForEtcdApi) {
      EtcdApiImport.Result result =
          isAddress
              ? copyEtcd(context, URI.create(source), skipped)
              : copyDump(context, file, skipped);
      requireSameStore(context, storeId);
      skipped.report(context.shell().err());
      return reportCopy(context, result);
    }
    String target = storeId + ' ' + format + ' ' + skipped.limits();
    var position = new ImportResumeFile(regular, target + ' ' + noEndMark);
    long before = position.resume(context.client());
    var cache = new EntryCache(Runtime.getRuntime().maxMemory() / 4);
    boolean isCached = false;
    if (regular != null && before == 0) { // validate the whole file before any write
      SkippedEntries found = skipped.empty();
      try (Reader in = open(regular, context.shell());
          var etcdKeys = new EtcdKeyImport(context.connection(), limits, found)) {
        preview(
            context,
            confirmation,
            checked(context, format.read(in, found, !noEndMark), found, cache)
                .peek(refusingOwnedKeys(limits, etcdKeys)));
      }
      isCached = cache.isComplete();
      skipped = isCached ? found : skipped;
    }
    long entries;
    if (isCached) {
      entries = load(context, message, cache.stream(), skipped, position);
    } else if (isAddress) {
      try (EtcdGateway etcd =
          new EtcdGateway(URI.create(source), context.shell().environment(), skipped)) {
        entries = load(context, message, etcd.read(), skipped, position);
        var _ = warnIfWritten(context, etcd.end());
      }
    } else {
      try (Reader in = open(file, context.shell())) {
        entries =
            load(
                context, message, format.read(in, skipped, !noEndMark).stream(), skipped, position);
      }
    }
    requireSameStore(context, storeId);
    position.finish();
    skipped.report(context.shell().err());
    context.print(
        JsonFields.of(ENTRIES, entries)
            .and("importedBefore", before)
            .and("leftOut", skipped.leftOut())
            .and("commits", position.commits()));
    return skipped.leftOut() == 0 ? okUnlessEmpty(context, entries + before) : ExitCode.CONFLICT;
  }

  /**
   * Returns the entries that an import would write, and adds them to the cache. The stream throws
   * at an entry that the server would refuse.
   */
  private static Stream<VarveOperation.Put> checked(
      CommandContext context, EntrySource source, SkippedEntries found, EntryCache cache) {
    Clock clock = Cli.usersClock();
    Instant now = clock.instant();
    List<VarveScan> writable = context.caller().rights().write();
    SkippedEntries unreported =
        found.empty(); // the load counts them, as more may expire until then
    return new CountingEntryIterator(
            source.stream().peek(each -> EntrySource.checkExpiry(each, now)))
        .rest()
        .filter(found::admits)
        .peek(cache::add)
        .filter(entry -> unreported.isLive(entry, clock))
        .peek(
            entry -> {
              if (!contains(writable, entry.key())) {
                throw refused(
                    "you may not write the key %s. varve whoami shows your rights.", entry.key());
              }
            });
  }

  private static Consumer<VarveOperation.Put> refusingOwnedKeys(
      NodeLimits limits, EtcdKeyImport etcdKeys) {
    List<VarveScan> owned =
        JsonMapper.shared()
            .readTree(limits.json())
            .path("ownedPrefixes")
            .valueStream()
            .map(prefix -> VarveScan.prefix(VarveKey.of(KeyEscaping.ofJson(prefix))))
            .toList();
    return entry -> {
      if (contains(owned, entry.key()) && !etcdKeys.takes(entry)) {
        throw refused(
            "only a mirror, the chain or the etcd API may write the key %s. Remove its entry.",
            entry.key());
      }
    };
  }

  private static boolean contains(List<VarveScan> ranges, VarveKey key) {
    for (VarveScan range : ranges) {
      if (range.isAll() || range.intersection(VarveScan.key(key)).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private static CommandException refused(String reason, VarveKey key) {
    return new CommandException(
        ExitCode.REFUSED,
        "Nothing was written: " + reason.replace("%s", KeyEscaping.writeLine(key)));
  }

  /**
   * Reads all entries, and throws if an entry is invalid. On a terminal, this method also shows the
   * first keys and asks for confirmation.
   */
  private static void preview(
      CommandContext context, ConfirmOption confirmation, Stream<VarveOperation.Put> entries) {
    KeyPreview keys;
    try (var progress = new ProgressMeter(context.shell(), "entries checked")) {
      keys = KeyPreview.of(entries.peek(_ -> progress.add(1)).iterator(), VarveOperation.Put::key);
    }
    if (confirmation.asks(context)) {
      keys.confirm(
          context, "This writes %s keys, and overwrites any of these keys that already exist.");
    }
  }

  private static EtcdApiImport.Result copyEtcd(
      CommandContext context, URI url, SkippedEntries skipped) {
    try (var etcd = new EtcdGateway(url, context.shell().environment(), skipped)) {
      return copy(context, etcd);
    }
  }

  private static EtcdApiImport.Result copyDump(
      CommandContext context, @Nullable Path file, SkippedEntries skipped) throws IOException {
    if (file != null && Files.isRegularFile(file)) { // validate the whole dump before any write
      try (Reader in = open(file, context.shell())) {
        new CountingEntryIterator(EntryFormat.ETCD.read(in, skipped.empty(), false).stream())
            .skip(Long.MAX_VALUE);
      }
    }
    try (Reader in = open(file, context.shell())) {
      return copy(context, new EtcdDumpReader(in, skipped));
    }
  }

  private static EtcdApiImport.Result copy(CommandContext context, EtcdSource source) {
    try (var target = new EtcdApiImport(context.connection());
        var progress = new ProgressMeter(context.shell())) {
      return target.run(source, progress::add);
    }
  }

  private static boolean warnIfWritten(CommandContext context, EtcdSource.End source) {
    if (source.wasWritten()) {
      context.tell(
          "etcd was written to during the import, up to revision "
              + source.revision()
              + "; these changes are missing. Stop its writers, and import again.");
    }
    return source.wasWritten();
  }

  private static ExitCode reportCopy(CommandContext context, EtcdApiImport.Result result) {
    boolean wasWritten = warnIfWritten(context, result.source());
    if (result.otherKeys() > 0) {
      context.tell(
          "Keys in the server's etcd API that the source does not have: "
              + result.otherKeys()
              + ". For an exact copy, delete all keys there and import again.");
    }
    context.print(
        JsonFields.of(ENTRIES, result.entries())
            .and("leases", result.leases())
            .and("sourceRevision", result.source().revision())
            .and("revision", result.revision()));
    return wasWritten || result.otherKeys() > 0
        ? ExitCode.CONFLICT
        : okUnlessEmpty(context, result.entries());
  }

  /**
   * Fails if the store was restored during the import, because a restore discards the entries that
   * were already imported.
   */
  private static void requireSameStore(CommandContext context, String storeId) {
    if (!context.admin().storeId().equals(storeId)) {
      throw new CommandException(
          ExitCode.CONFLICT, "Store " + storeId + " was replaced during the import. Import again.");
    }
  }

  private static ExitCode okUnlessEmpty(CommandContext context, long entries) {
    if (entries > 0) {
      return ExitCode.OK;
    }
    context.tell("Nothing was imported: the source has no entries to write.");
    return ExitCode.NOT_FOUND;
  }

  /**
   * Opens the text of a file or a pipe, or standard input if {@code file} is null. Input in gzip
   * format is recognized by its first bytes, and is decompressed.
   */
  private static Reader open(@Nullable Path file, ShellEnvironment shell) throws IOException {
    // FileInputStream is used, because the streams from Files seek, which fails on a pipe.
    var in =
        new BufferedInputStream(file == null ? shell.in() : new FileInputStream(file.toFile()));
    in.mark(Short.BYTES);
    boolean isCompressed = (in.read() | in.read() << Byte.SIZE) == GZIPInputStream.GZIP_MAGIC;
    in.reset();
    return new TextReader(
        isCompressed ? new GZIPInputStream(in, BUFFER_BYTES) : in,
        file == null ? ShellEnvironment.INPUT : file.toString());
  }

  /**
   * Writes all entries. Keys of the etcd API are written through that API, and all other keys
   * through a bulk load.
   */
  private static long load(
      CommandContext context,
      MessageOption message,
      Stream<VarveOperation.Put> source,
      SkippedEntries skipped,
      ImportResumeFile position) {
    try (var etcdKeys =
        new EtcdKeyImport(context.connection(), context.admin().limits(), skipped)) {
      var others =
          new CountingEntryIterator(source.filter(skipped::admits).filter(etcdKeys::passesOn));
      return loadInBulk(context, message, others, skipped, position) + etcdKeys.finish();
    }
  }

  /** Loads the remaining entries of a source, and saves the position after each commit. */
  private static long loadInBulk(
      CommandContext context,
      MessageOption message,
      CountingEntryIterator source,
      SkippedEntries skipped,
      ImportResumeFile position) {
    VarveClient client =
        message.isPresent()
            ? message.client(context)
            : context.client().withMessage(position.message());
    long before = position.entries();
    source.skip(before);
    try (ProgressMeter progress = new ProgressMeter(context.shell())) {
      // Entries expire between runs, so a resumed import skips expired entries like any others. As
      // the position counts only written ones, it may repeat entries, but never misses one.
      Clock clock = Cli.usersClock();
      var _ =
          client.bulkLoad(
              source.rest().filter(entry -> skipped.isLive(entry, clock)),
              chunk -> {
                progress.add(chunk.operations());
                position.advance(before + chunk.operationsSoFar(), chunk.revision(), source.last());
              });
      return progress.done();
    } catch (BulkLoadException e) {
      throw e.getCause() instanceof CommandException
              || e.getCause() instanceof TextReader.NotTextException
          ? stopped(position, ExitCode.of(e.getCause()), e.getCause().getMessage())
          : stopped(position, e);
    } catch (CommandException | TextReader.NotTextException unreadable) {
      throw stopped(position, ExitCode.of(unreadable), unreadable.getMessage());
    }
  }

  private static CommandException stopped(ImportResumeFile position, BulkLoadException e) {
    String where =
        e.line().isEmpty()
            ? ""
            : " in entry " + (position.entries() - e.committedOperations() + e.line().getAsLong());
    return stopped(position, ExitCode.ofStatus(e.status()), e.getMessage() + where);
  }

  private static CommandException stopped(
      ImportResumeFile position, ExitCode code, @Nullable String why) {
    String commits = position.commits() == null ? "" : "; commits: " + position.commits();
    return new CommandException(
        code, why + " (" + Plurals.entries(position.entries()) + " imported" + commits + ")");
  }
}
