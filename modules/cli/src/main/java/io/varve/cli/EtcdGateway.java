package io.varve.cli;

import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads the keys of a running etcd 3.4 or later through its JSON gateway. */
final class EtcdGateway implements AutoCloseable {
  /** The end of a range that has no upper bound. */
  private static final byte[] NO_END = {0};

  /** The size in characters up to which pages grow: values may be large, and keys many. */
  private static final int PAGE_CHARS = 1 << 20;

  private final Remote remote;
  private final Misfits misfits;

  /** The time that each lease had left when it was first seen, by its id. */
  private final Map<String, Duration> leases = new HashMap<>();

  private byte[] next = NO_END;
  private long revision;
  private int limit = 16;
  private boolean isLast;

  EtcdGateway(URI url, Misfits misfits) {
    this.remote = new Remote(new Connection(url, null));
    this.misfits = misfits;
  }

  /** Reads all keys at one revision, lazily. */
  Stream<VarveOperation.Put> read() {
    return Stream.generate(this::nextPage)
        .takeWhile(page -> !page.isEmpty())
        .flatMap(JsonNode::valueStream)
        .map(this::put)
        .filter(Objects::nonNull);
  }

  /** Reads the next page; an empty one after the last. */
  private JsonNode nextPage() {
    if (isLast) {
      return JsonNodeFactory.instance.missingNode();
    }
    ObjectNode range =
        Result.object()
            .put("key", next)
            .put("range_end", NO_END)
            .put("limit", limit)
            .put("revision", revision);
    JsonNode answer = remote.post("/v3/kv/range", range);
    revision = revision == 0 ? answer.path("header").path("revision").asLong() : revision;
    isLast = !answer.path("more").asBoolean(false);
    limit = answer.toString().length() < PAGE_CHARS ? limit * 2 : Math.max(1, limit / 2);
    JsonNode page = answer.path("kvs");
    byte[] last = Notation.ofBase64(page.path(page.size() - 1).path("key"));
    next = Arrays.copyOf(last, last.length + 1); // the first key after it
    return page;
  }

  private VarveOperation.@Nullable Put put(JsonNode kv) {
    byte[] key = Notation.ofBase64(kv.path("key"));
    VarveOperation.Put put = misfits.fitting(key, Notation.ofBase64(kv.path("value")));
    String lease = kv.path("lease").asString("");
    if (put == null || lease.isEmpty()) {
      return put;
    }
    misfits.changed("With a lease, of which the time that is left is kept", key);
    VarveValue value = put.value().expiringAfter(leases.computeIfAbsent(lease, this::left));
    return new VarveOperation.Put(put.key(), value);
  }

  private Duration left(String lease) {
    JsonNode answer = remote.post("/v3/lease/timetolive", Result.object().put("ID", lease));
    return Duration.ofSeconds(Math.max(1, answer.path("TTL").asLong()));
  }

  @Override
  public void close() {
    remote.close();
  }
}
