package io.varve.cli.formats;

import io.varve.client.VarveEntry;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Path;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The formats of files with entries. {@link #ETCD} and {@link #CONSUL} come from other stores, and
 * can only be read.
 */
public enum EntryFormat {
  NDJSON,
  CSV,
  ETCD,
  CONSUL;

  /** Returns the format that the name of a file indicates, whether it is compressed or not. */
  public static EntryFormat of(@Nullable Path file) {
    return file != null && file.toString().matches("(?i).*\\.[ct]sv(\\.gz)?") ? CSV : NDJSON;
  }

  /** The name as typed on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The first line of a file; empty if the format has no header. */
  public String header() {
    return this == CSV ? CsvEntries.HEADER : "";
  }

  /** Formats an entry as a line, with its line end. */
  public String write(VarveEntry entry) {
    return this == CSV ? CsvEntries.row(entry) : JsonEntries.line(entry);
  }

  /** Returns the last line of a file, which shows that the file is complete. */
  public String endMark(long entries) {
    return this == CSV ? CsvEntries.END_MARK : JsonEntries.endMark(entries);
  }

  /**
   * Opens the entries of a file, and reports to {@code skipped} those that are skipped or changed.
   *
   * @param hasEndMark whether an export must end with its mark
   */
  public EntrySource read(Reader in, SkippedEntries skipped, boolean hasEndMark)
      throws IOException {
    return switch (this) {
      case NDJSON -> new JsonEntries(in, new EndMarkValidator(hasEndMark));
      case CSV -> new CsvEntries(in, skipped, new EndMarkValidator(hasEndMark));
      case ETCD -> new EtcdDumpReader(in, skipped);
      case CONSUL -> new ConsulExportReader(in, skipped);
    };
  }
}
