package io.varve.cli.formats;

import io.varve.cli.connection.TlsFiles;
import io.varve.cli.output.CommandException;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.JsonFields;
import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the keys of a running etcd 3.4 or later through its JSON gateway. Not thread-safe. */
public final class EtcdGateway implements EtcdSource, AutoCloseable {
  /** The end of a range that has no upper bound. */
  private static final byte[] NO_END = {0};

  /**
   * The size in characters up to which pages grow. The page size adapts, because an etcd may have
   * large values or very many keys.
   */
  private static final int PAGE_CHARS = 1 << 20;

  /** A page above this size is discarded, and its keys are read again in smaller pages. */
  private static final int MAX_PAGE_BYTES = 32 << 20;

  private static final int FIRST_PAGE_KEYS = 16;
  private static final int MAX_PAGE_KEYS = 1024;

  private final GatewayClient etcd;
  private final Map<String, String> environment;
  private final SkippedEntries skipped;
  private final Scan entries = new Scan(false);

  /** The time that each lease had left when it was first seen, by its id. */
  private final Map<String, Duration> leases = new HashMap<>();

  private boolean isLoggedIn;

  /**
   * Creates a gateway that takes its certificates and its user from the same environment variables
   * as {@code etcdctl}.
   */
  public EtcdGateway(URI url, Map<String, String> environment, SkippedEntries skipped) {
    this(url, environment, skipped, GatewayClient.TIMEOUT);
  }

  /** Creates a gateway whose requests may each take {@code timeout}. */
  EtcdGateway(URI url, Map<String, String> environment, SkippedEntries skipped, Duration timeout) {
    this.environment = environment;
    this.skipped = skipped;
    var tls = new TlsFiles(file("ETCDCTL_CACERT"), file("ETCDCTL_CERT"), file("ETCDCTL_KEY"));
    etcd = new GatewayClient(url, url.getScheme().equals("https") ? tls.read() : null, timeout);
  }

  private @Nullable Path file(String variable) {
    String name = environment.getOrDefault(variable, "");
    return name.isEmpty() ? null : Path.of(name);
  }

  /** Reads all keys page by page, at the revision that etcd had when it returned the first page. */
  private final class Scan {
    private final boolean isKeysOnly;
    private Iterator<JsonNode> page = Collections.emptyIterator();
    private byte[] next = NO_END;
    private int limit = FIRST_PAGE_KEYS;
    private boolean isLast;
    private long revision;
    private long keysWithoutLease;
    private long lastModified;

    Scan(boolean isKeysOnly) {
      this.isKeysOnly = isKeysOnly;
    }

    @Nullable JsonNode next() {
      if (!page.hasNext() && !isLast) {
        readPage();
      }
      if (!page.hasNext()) {
        return null;
      }
      JsonNode entry = page.next();
      keysWithoutLease += StrictJsonReader.isSet(entry, "lease") ? 0 : 1;
      lastModified = Math.max(lastModified, entry.path("mod_revision").asLong(0));
      return entry;
    }

    private void readPage() {
      JsonNode response = range();
      revision = revision == 0 ? revisionOf(response) : revision;
      isLast = !response.path("more").asBoolean(false);
      limit = response.toString().length() < PAGE_CHARS ? limit * 2 : limit / 2;
      limit = Math.clamp(limit, 1, MAX_PAGE_KEYS);
      JsonNode kvs = response.path("kvs");
      byte[] last = KeyEscaping.ofBase64(kvs.path(kvs.size() - 1).path("key"));
      next = Arrays.copyOf(last, last.length + 1); // the first key after it
      page = kvs.iterator();
    }

    private JsonNode range() {
      ObjectNode range =
          new JsonFields()
              .put("key", next)
              .put("range_end", NO_END)
              .put("limit", limit)
              .put("revision", revision)
              .put("keys_only", isKeysOnly);
      boolean isSmall = limit <= FIRST_PAGE_KEYS;
      try {
        return post("/v3/kv/range", range, isSmall ? Long.MAX_VALUE : MAX_PAGE_BYTES);
      } catch (CommandException e) {
        if (String.valueOf(e.getMessage()).contains("has been compacted")) {
          throw new CommandException(
              ExitCode.CONFLICT,
              "etcd has compacted revision %s during the import. Stop its writers."
                  .formatted(revision));
        }
        // The gateway of etcd 3.4.16 returns at most 4 MiB, and refuses more with this status.
        boolean mayBeTooLarge =
            !isSmall || (limit > 1 && String.valueOf(e.getMessage()).contains("got 429"));
        if (!mayBeTooLarge || e.exitCode() != ExitCode.UNAVAILABLE) {
          throw e;
        }
        limit = isSmall ? limit / 2 : FIRST_PAGE_KEYS;
        return range();
      }
    }
  }

  private long revisionOf(JsonNode range) {
    if (!range.has("header")) {
      throw new CommandException(
          ExitCode.UNAVAILABLE,
          "The response is not a range of keys. Is " + etcd.base() + " etcd?");
    }
    return range.path("header").path("revision").asLong();
  }

  /** Reads all keys at one revision, lazily, as plain entries. */
  public Stream<VarveOperation.Put> read() {
    return Stream.generate(this::nextEntry)
        .takeWhile(Objects::nonNull)
        .map(this::put)
        .filter(Objects::nonNull);
  }

  @Override
  public @Nullable JsonNode nextEntry() {
    return entries.next();
  }

  @Override
  public long revision() {
    return entries.revision;
  }

  @Override
  public Map<String, Long> leases(Set<String> used) {
    Set<String> ids = new TreeSet<>(used);
    post("/v3/lease/leases", new JsonFields(), Long.MAX_VALUE)
        .path("leases")
        .forEach(lease -> ids.add(lease.path("ID").asString()));
    Map<String, Long> ttls = new TreeMap<>();
    ids.forEach(id -> ttls.put(id, seconds(id, "grantedTTL")));
    return ttls;
  }

  /**
   * Checks whether the source was written during the import. A higher revision alone does not prove
   * a write, because leases continue to expire in an etcd without clients.
   */
  @Override
  public End end() {
    Scan now = new Scan(true);
    var _ = now.next();
    if (now.revision == entries.revision) {
      return new End(now.revision, false);
    }
    while (now.lastModified <= entries.revision && now.next() != null) {}
    return new End(
        now.revision,
        now.lastModified > entries.revision || now.keysWithoutLease != entries.keysWithoutLease);
  }

  private VarveOperation.@Nullable Put put(JsonNode kv) {
    byte[] key = KeyEscaping.ofBase64(kv.path("key"));
    VarveOperation.Put put = skipped.putOrSkip(key, KeyEscaping.ofBase64(kv.path("value")));
    String lease = kv.path("lease").asString("");
    if (put == null || lease.isEmpty()) {
      return put;
    }
    skipped.changed("With a lease, whose remaining time becomes their TTL", key);
    Duration left = leases.computeIfAbsent(lease, id -> Duration.ofSeconds(seconds(id, "TTL")));
    VarveValue value = put.value().expiringAfter(left);
    return new VarveOperation.Put(put.key(), value);
  }

  /** Returns a duration field of a lease in seconds, or 1 if the lease has expired. */
  private long seconds(String lease, String field) {
    ObjectNode request = JsonFields.of("ID", lease);
    return Math.max(1, post("/v3/lease/timetolive", request, Long.MAX_VALUE).path(field).asLong(0));
  }

  /** Sends a request, and logs in again if etcd's token has expired during a long import. */
  private JsonNode post(String path, JsonNode body, long maxBytes) {
    logIn();
    try {
      return etcd.post(path, body, maxBytes);
    } catch (CommandException e) {
      if (!isLoggedIn || !String.valueOf(e.getMessage()).contains("invalid auth token")) {
        throw e;
      }
      isLoggedIn = false;
      logIn();
      return etcd.post(path, body, maxBytes);
    }
  }

  private void logIn() {
    String user = environment.getOrDefault("ETCDCTL_USER", "");
    if (!isLoggedIn && !user.isEmpty()) {
      String password = environment.get("ETCDCTL_PASSWORD");
      String[] parts = password == null ? user.split(":", 2) : new String[] {user, password};
      ObjectNode login =
          JsonFields.of("name", parts[0]).and("password", parts.length > 1 ? parts[1] : "");
      etcd.authorize(() -> null); // etcd refuses even a login that has an expired token
      String token = etcd.post("/v3/auth/authenticate", login).path("token").asString("");
      etcd.authorize(() -> token);
      isLoggedIn = true;
    }
  }

  @Override
  public void close() {
    etcd.close();
  }
}
