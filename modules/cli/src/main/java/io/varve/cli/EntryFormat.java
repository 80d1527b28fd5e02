package io.varve.cli;

import io.varve.client.VarveEntry;
import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.json.JsonMapper;

/**
 * The formats of files with entries. {@link #ETCD} and {@link #CONSUL} come from other stores, and
 * can only be read.
 */
enum EntryFormat {
  NDJSON,
  CSV,
  ETCD,
  CONSUL;

  private static final JsonMapper MAPPER = JsonMapper.shared();
  private static final List<String> COLUMNS = List.of("key", "value", "contentType", "expiresAt");

  /** Returns the format that the name of a file indicates, whether it is compressed or not. */
  static EntryFormat of(@Nullable Path file) {
    return file != null && file.toString().matches(".*\\.csv(\\.gz)?") ? CSV : NDJSON;
  }

  /** The name as typed on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The first line of a file; empty if the format has no header. */
  String header() {
    return this == CSV ? CsvRows.write(COLUMNS) : "";
  }

  /** Formats an entry as a line, with its line end. */
  String write(VarveEntry entry) {
    if (this != CSV) {
      return Result.json(entry) + "\n";
    }
    VarveValue value = entry.value();
    String type = value.contentType();
    return CsvRows.write(
        List.of(
            Notation.write(entry.key().bytes()),
            Notation.write(value.bytes()),
            type.equals(VarveValue.OCTET_STREAM) ? "" : type,
            value.expiresAt().map(Instant::toString).orElse("")));
  }

  /** Reads the entries of a file lazily, and reports to {@code misfits} what does not fit. */
  Stream<VarveOperation.Put> read(InputStream in, Misfits misfits) {
    return switch (this) {
      case NDJSON -> objects(in, null).map(EntryFormat::ofJson);
      case CSV -> rows(in);
      case ETCD -> objects(in, "kvs").map(kv -> ofEtcd(kv, misfits)).filter(Objects::nonNull);
      case CONSUL -> objects(in, null).map(kv -> ofConsul(kv, misfits)).filter(Objects::nonNull);
    };
  }

  /**
   * Reads the objects of a file. They are in the array of this name or, if it is null, follow each
   * other or are in one top-level array.
   */
  private static Stream<JsonNode> objects(InputStream in, @Nullable String array) {
    JsonParser parser = MAPPER.createParser(in);
    if (array != null) {
      skipTo(parser, array);
    } else if (parser.nextToken() == JsonToken.START_ARRAY) {
      parser.clearCurrentToken();
    }
    MappingIterator<JsonNode> objects = MAPPER.readerFor(JsonNode.class).readValues(parser);
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(objects, Spliterator.ORDERED), false);
  }

  private static void skipTo(JsonParser parser, String array) {
    parser.nextToken();
    while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
      boolean isFound = parser.currentName().equals(array);
      parser.nextToken();
      if (isFound) {
        parser.clearCurrentToken();
        return;
      }
      parser.skipChildren();
    }
  }

  private static VarveOperation.Put ofJson(JsonNode json) {
    return put(
        Notation.ofJson(json.path("key")),
        Notation.ofJson(json.path("value")),
        json.path("contentType").asString(""),
        json.path("expiresAt").asString(""));
  }

  private static Stream<VarveOperation.Put> rows(InputStream in) {
    var rows =
        new CsvRows(
            new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder())));
    List<String> columns = nextRow(rows);
    if (columns == null || !COLUMNS.containsAll(columns) || !columns.contains("key")) {
      throw new IllegalArgumentException(
          "The first line must name the columns, of " + String.join(", ", COLUMNS) + '.');
    }
    return Stream.generate(() -> Optional.ofNullable(nextRow(rows)))
        .takeWhile(Optional::isPresent)
        .map(row -> ofRow(columns, row.orElseThrow()));
  }

  private static @Nullable List<String> nextRow(CsvRows rows) {
    try {
      return rows.next();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static VarveOperation.Put ofRow(List<String> columns, List<String> cells) {
    if (cells.size() != columns.size()) {
      throw new IllegalArgumentException(
          "A line has " + cells.size() + " cells and should have " + columns.size() + '.');
    }
    Map<String, String> row = new HashMap<>();
    for (int i = 0; i < cells.size(); i++) {
      row.put(columns.get(i), cells.get(i));
    }
    return put(
        Notation.read(row.getOrDefault("key", "")),
        Notation.read(row.getOrDefault("value", "")),
        row.getOrDefault("contentType", ""),
        row.getOrDefault("expiresAt", ""));
  }

  private static VarveOperation.Put put(
      byte[] key, byte[] value, String contentType, String expiresAt) {
    VarveValue typed = VarveValue.of(value);
    typed = contentType.isEmpty() ? typed : typed.as(contentType);
    return new VarveOperation.Put(
        VarveKey.of(key), expiresAt.isEmpty() ? typed : typed.expiringAt(Instant.parse(expiresAt)));
  }

  /** Converts an entry of {@code etcdctl get --prefix -w json}. */
  private static VarveOperation.@Nullable Put ofEtcd(JsonNode kv, Misfits misfits) {
    byte[] key = Notation.ofBase64(kv.path("key"));
    if (kv.path("lease").asLong(0) != 0) {
      misfits.changed("With a lease, which the file does not describe, so they do not expire", key);
    }
    return misfits.fitting(key, Notation.ofBase64(kv.path("value")));
  }

  /** Converts an entry of {@code consul kv export}. */
  private static VarveOperation.@Nullable Put ofConsul(JsonNode kv, Misfits misfits) {
    byte[] key = kv.path("key").asString("").getBytes(StandardCharsets.UTF_8);
    if (kv.path("flags").asLong(0) != 0) {
      misfits.changed("With flags, which are not kept", key);
    }
    return misfits.fitting(key, Notation.ofBase64(kv.path("value")));
  }
}
