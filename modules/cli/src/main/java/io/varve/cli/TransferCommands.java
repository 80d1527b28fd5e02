package io.varve.cli;

import io.varve.client.BulkLoadException;
import io.varve.client.NodeLimits;
import io.varve.client.Scan;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** Commands that copy entries between files and a store. */
final class TransferCommands {
  private static final String GZIP = ".gz";
  private static final String ENTRIES = "entries";
  private static final int BUFFER_BYTES = 1 << 16;
  private static final int BATCH = 100_000;

  private TransferCommands() {}

  @Command(
      name = "export",
      description = "Writes the entries of one revision, as *.ndjson or *.csv, also with .gz.")
  static void exportEntries(
      @Mixin Session session,
      @Mixin Moment moment,
      @Parameters(arity = "0..1", paramLabel = "FILE", description = "Else standard output.")
          @Nullable Path file,
      @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only keys that begin so.")
          @Nullable VarveKey prefix,
      @Option(names = "--format", paramLabel = "FORMAT", description = "ndjson or csv.")
          @Nullable EntryFormat chosen)
      throws IOException {
    if (chosen == null && file != null && !file.toString().matches(".*\\.(ndjson|csv)(\\.gz)?")) {
      throw new Failure(
          ExitCode.USAGE,
          "The name must end with .ndjson or .csv, also with .gz, or give --format.");
    }
    EntryFormat format = chosen == null ? EntryFormat.of(file) : chosen;
    if (format == EntryFormat.ETCD || format == EntryFormat.CONSUL) {
      throw new Failure(ExitCode.USAGE, "The format must be ndjson or csv.");
    }
    Scan scan = prefix == null ? Scan.all() : Scan.prefix(prefix);
    Path part = Path.of(file + ".part");
    long entries;
    try (Stream<VarveEntry> found = RangeCommands.entries(session.client(), moment, scan);
        OutputStream out = file == null ? session.shell().out() : Files.newOutputStream(part);
        OutputStream lines = isCompressed(file) ? new GZIPOutputStream(out, BUFFER_BYTES) : out) {
      entries = write(found.iterator(), format, lines, session.shell());
    }
    if (file != null) { // it is complete now
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      session.printer().one(Result.of(Result.object().put(ENTRIES, entries)));
    }
  }

  private static long write(
      Iterator<VarveEntry> entries, EntryFormat format, OutputStream out, Shell shell)
      throws IOException {
    try (Progress progress = new Progress(shell)) {
      var lines = new BufferedOutputStream(out, BUFFER_BYTES);
      lines.write(format.header().getBytes(StandardCharsets.UTF_8));
      while (entries.hasNext()) {
        lines.write(format.write(entries.next()).getBytes(StandardCharsets.UTF_8));
        progress.add(1);
      }
      lines.flush();
      return progress.done();
    }
  }

  @Command(
      name = "import",
      description = {
        "Puts the entries of a file, or of a running etcd, into the store. Replaces existing keys.",
        "If the import of a file is stopped, the same command goes on where it was."
      })
  static ExitCode importEntries(
      @Mixin Session session,
      @Parameters(
              arity = "0..1",
              paramLabel = "FILE",
              description =
                  "Else standard input. With --from etcd also an address: http://host:2379")
          @Nullable String source,
      @Option(
              names = "--from",
              paramLabel = "FORMAT",
              description =
                  "${COMPLETION-CANDIDATES}. etcd is the output of 'etcdctl get --prefix -w json',"
                      + " consul that of 'consul kv export'.")
          @Nullable EntryFormat chosen)
      throws IOException {
    boolean isAddress = source != null && source.matches("https?://.*");
    if (isAddress && chosen != EntryFormat.ETCD) {
      throw new Failure(ExitCode.USAGE, "Only --from etcd takes an address.");
    }
    Path file = source == null || isAddress ? null : Path.of(source);
    EntryFormat format = chosen == null ? EntryFormat.of(file) : chosen;
    NodeLimits limits = session.admin().limits();
    var misfits = new Misfits(limits.keyBytes(), limits.valueBytes());
    var position =
        new ImportPosition(file, session.admin().storeId() + ' ' + format + ' ' + misfits.limits());
    long before = position.resume(session.client());
    long entries;
    if (isAddress) {
      try (EtcdGateway etcd = new EtcdGateway(URI.create(source), misfits)) {
        entries = load(session, new ImportSource(etcd.read()), position);
      }
    } else {
      entries = loadFile(session, file, in -> format.read(in, misfits), position);
    }
    position.finish();
    misfits.report(session.shell().err());
    ObjectNode json =
        Result.object()
            .put(ENTRIES, entries)
            .put("importedBefore", before)
            .put("leftOut", misfits.leftOut());
    session.printer().one(Result.of(json));
    return misfits.leftOut() == 0 ? ExitCode.OK : ExitCode.CONFLICT;
  }

  private static long loadFile(
      Session session,
      @Nullable Path file,
      Function<InputStream, Stream<VarveOperation.Put>> format,
      ImportPosition position)
      throws IOException {
    try (InputStream in = file == null ? session.shell().in() : Files.newInputStream(file);
        InputStream plain = isCompressed(file) ? new GZIPInputStream(in, BUFFER_BYTES) : in) {
      var source = new ImportSource(format.apply(plain));
      source.skip(position.entries());
      return load(session, source, position);
    }
  }

  /** Loads the rest of a source, in batches: at the end of each, the server reports what it has. */
  private static long load(Session session, ImportSource source, ImportPosition position) {
    VarveClient client = session.client();
    long before = position.entries();
    try (Progress progress = new Progress(session.shell())) {
      while (source.hasNext()) {
        long start = before + progress.done();
        var rest = Spliterators.spliteratorUnknownSize(source, Spliterator.ORDERED);
        var _ =
            client.bulkLoad(
                StreamSupport.stream(rest, false).limit(BATCH),
                chunk -> {
                  progress.add(chunk.operations());
                  position.advance(
                      start + chunk.operationsSoFar(), chunk.revision(), source.last());
                });
      }
      return progress.done();
    } catch (BulkLoadException e) {
      throw e.getCause() instanceof Failure unreadable ? unreadable : stopped(position, e);
    }
  }

  private static Failure stopped(ImportPosition position, BulkLoadException e) {
    String where =
        e.line().isEmpty()
            ? ""
            : " in entry " + (position.entries() - e.committedOperations() + e.line().getAsLong());
    return new Failure(
        ExitCode.ofStatus(e.status()),
        e.getMessage() + where + " (" + position.entries() + " entries are imported)");
  }

  private static boolean isCompressed(@Nullable Path file) {
    return file != null && file.toString().endsWith(GZIP);
  }
}
