package io.varve.aging;

import io.varve.model.Key;
import io.varve.model.capacity.TableUsage;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageIterator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The size of everything that servers keep, at one moment. Nothing is listed here: kinds of rows
 * and files are derived from their names, so a new kind is counted without a change of this class.
 */
final class Census {
  /** The name of a row of {@code meta} up to its first slash. */
  private static final Pattern META_KIND = Pattern.compile("[a-z-]+/?");

  /** The folders of a key, without those that have digits. */
  private static final Pattern KEY_KIND = Pattern.compile("([a-z_]+/)*");

  private final Map<String, Long> sizes = new TreeMap<>();

  Map<String, Long> sizes() {
    return sizes;
  }

  void add(String name, long size) {
    sizes.merge(name, size, Long::sum);
  }

  /** Counts the rows, the tables for callers, the files and the heap of a server. */
  void addServer(String name, AgingServer server) {
    addRows(name, server, ColumnFamily.CURRENT);
    addRows(name, server, ColumnFamily.VERSIONS);
    addRows(name, server, ColumnFamily.META);
    server.beans().getBeansOfType(TableUsage.Source.class).values().stream()
        .flatMap(source -> source.tables().stream())
        .forEach(table -> add(name + " table " + table.table(), table.used()));
    addFiles(name, server.directory());
    new HeapWalk((field, size) -> add(name + " heap " + field, size)).walk(server.beans());
    add(name + " block cache bytes", server.store().storage().stats().memory().blockCacheBytes());
  }

  private void addRows(String server, AgingServer of, ColumnFamily family) {
    try (StorageIterator rows = of.store().storage().iterate(family)) {
      for (rows.seek(new byte[] {0}); rows.valid(); rows.next()) {
        String kind = server + " " + family.diskName() + " " + kindOf(family, rows.key());
        add(kind + " rows", 1);
        add(kind + " bytes", (long) rows.key().length + rows.value().length);
      }
    }
  }

  private static String kindOf(ColumnFamily family, byte[] row) {
    if (family == ColumnFamily.CURRENT) {
      Key key = CurrentRow.userKey(row);
      return key == null ? "(reserved)" : kindOf(ColumnFamily.VERSIONS, key.array());
    }
    boolean isMeta = family == ColumnFamily.META;
    if (!isMeta && Arrays.compareUnsigned(row, VersionedKeyCodec.FIRST_VERSION) < 0) {
      return "(reserved)";
    }
    Matcher kind =
        (isMeta ? META_KIND : KEY_KIND).matcher(new String(row, StandardCharsets.ISO_8859_1));
    return kind.lookingAt() ? kind.group() : "(other)";
  }

  void addFiles(String name, Path root) {
    try {
      Files.walkFileTree(
          root,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              String kind =
                  root.relativize(file).toString().replaceAll("[0-9a-f-]*[0-9][0-9a-f-]*", "#");
              add(name + " file " + kind + " count", 1);
              add(name + " file " + kind + " bytes", attributes.size());
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
              if (e instanceof NoSuchFileException) { // the server has just deleted it
                return FileVisitResult.CONTINUE;
              }
              throw e;
            }
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
