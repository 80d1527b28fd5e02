package io.varve.cli.formats;

import io.varve.cli.connection.ConnectionSettings;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.KeyEscaping;
import io.varve.cli.output.Plurals;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Gatherers;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Copies the data of an etcd into Varve's etcd API, with versions, revisions and leases. Each
 * request is safe to repeat, and the whole import is safe to repeat too. Not thread-safe.
 */
public final class EtcdApiImport implements AutoCloseable {
  /**
   * The result of an import.
   *
   * @param revision the revision of the store after the import, which is higher than the revision
   *     of the source
   * @param otherKeys the number of keys that the etcd API has in addition to the imported keys
   */
  public record Result(
      long entries, long leases, EtcdSource.End source, long revision, long otherKeys) {}

  private static final String IMPORT = "/v3/varve/import";

  /**
   * The maximum size of a batch. The server accepts requests of 512 KB regardless of its settings.
   * A larger entry is sent alone.
   */
  private static final int BATCH_CHARS = 400_000;

  private static final int BATCH_ENTRIES = 1000;

  /**
   * The TTL that all leases have until the last key is stored, so that no lease expires while only
   * some of its keys are imported.
   */
  private static final Duration PROVISIONAL_TTL = Duration.ofDays(1);

  private final GatewayNodes nodes;
  private final Set<String> usedLeases = new HashSet<>();
  private long entries;

  public EtcdApiImport(ConnectionSettings connection) {
    nodes = new GatewayNodes(connection);
  }

  /**
   * Imports all keys and leases.
   *
   * @param progress receives the number of keys of each request
   * @throws CommandException if the source or the server fails
   */
  public Result run(EtcdSource source, LongConsumer progress) {
    try {
      var _ = countKeys(); // fails if the API is off
      copyKeys(source, progress);
      long otherKeys = Math.max(0, countKeys() - entries);
      Map<String, Long> leases = source.leases(usedLeases);
      EtcdSource.End end = source.end();
      for (var part :
          leases.entrySet().stream().gather(Gatherers.windowFixed(BATCH_ENTRIES)).toList()) {
        ObjectNode request = JsonFields.of("revision", end.revision());
        part.forEach(lease -> addLease(request, lease.getKey(), lease.getValue()));
        var _ = nodes.post(IMPORT, request);
      }
      // This request raises the revision even if the source is empty, or if the source's leases
      // have expired.
      JsonNode last = nodes.post(IMPORT, JsonFields.of("revision", end.revision()));
      long revision = last.path("header").path("revision").asLong();
      return new Result(entries, leases.size(), end, revision, otherKeys);
    } catch (CommandException e) {
      String state =
          " ("
              + Plurals.entries(entries)
              + " imported; run the command again before clients connect)";
      throw entries == 0 ? e : new CommandException(e.exitCode(), e.getMessage() + state);
    }
  }

  private long countKeys() {
    byte[] all = {0};
    ObjectNode range =
        new JsonFields().put("key", all).put("range_end", all).put("count_only", true);
    try {
      return nodes.post("/v3/kv/range", range).path("count").asLong(0);
    } catch (CommandException e) {
      throw e.exitCode() == ExitCode.NOT_FOUND
          ? CommandException.usage(
              "The server does not serve etcd's API. Start it with --varve.etcd.enabled=true.")
          : e;
    }
  }

  private void copyKeys(EtcdSource source, LongConsumer progress) {
    JsonNode next = source.nextEntry();
    while (next != null) {
      ObjectNode request = JsonFields.of("revision", source.revision());
      ArrayNode kvs = request.putArray("kvs");
      Set<String> leases = new HashSet<>();
      long chars = 0;
      do {
        kvs.add(next);
        chars += chars(next);
        if (StrictJsonReader.isSet(next, "lease")) {
          leases.add(next.get("lease").asString());
        }
        next = source.nextEntry();
      } while (next != null && kvs.size() < BATCH_ENTRIES && chars + chars(next) <= BATCH_CHARS);
      leases.forEach(id -> addLease(request, id, PROVISIONAL_TTL.toSeconds()));
      usedLeases.addAll(leases);
      store(request, kvs);
      entries += kvs.size();
      progress.accept(kvs.size());
    }
  }

  private static long chars(JsonNode kv) {
    return (long) kv.path("key").asString("").length() + kv.path("value").asString("").length();
  }

  private static void addLease(ObjectNode request, String id, long ttlSeconds) {
    request.withArrayProperty("leases").addObject().put("ID", id).put("TTL", ttlSeconds);
  }

  private void store(ObjectNode request, ArrayNode kvs) {
    try {
      var _ = nodes.post(IMPORT, request);
    } catch (CommandException e) {
      if (!String.valueOf(e.getMessage()).matches(".*(too large|larger than|got 413).*")) {
        throw e;
      }
      String first = KeyEscaping.writeLine(KeyEscaping.ofBase64(kvs.path(0).path("key")));
      throw CommandException.usage(
          ("The server refuses a key or value as too large, in a batch of size %s that"
                  + " starts with the key %s. Raise varve.etcd.max-request-bytes, or the server's"
                  + " limits for keys and values.")
              .formatted(kvs.size(), first));
    }
  }

  @Override
  public void close() {
    nodes.close();
  }
}
