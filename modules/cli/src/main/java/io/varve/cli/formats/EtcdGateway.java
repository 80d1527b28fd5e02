package io.varve.cli.formats;

import io.varve.cli.output.CommandException;
import io.varve.cli.output.CommandOutput;
import io.varve.cli.output.ExitCode;
import io.varve.cli.output.KeyEscaping;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads the keys of a running etcd 3.4 or later through its JSON gateway. */
public final class EtcdGateway implements AutoCloseable {
  /** The end of a range that has no upper bound. */
  private static final byte[] NO_END = {0};

  /** The size in characters up to which pages grow: values may be large, and keys many. */
  private static final int PAGE_CHARS = 1 << 20;

  private final String base;
  private final Duration timeout;
  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .connectTimeout(Duration.ofSeconds(5))
          .build();
  private final SkippedEntries skipped;

  /** The time that each lease had left when it was first seen, by its id. */
  private final Map<String, Duration> leases = new HashMap<>();

  private byte[] next = NO_END;
  private long revision;
  private int limit = 16;
  private boolean isLast;

  public EtcdGateway(URI url, SkippedEntries skipped) {
    this(url, skipped, Duration.ofMinutes(1));
  }

  /** Creates a gateway whose requests may each take {@code timeout}. */
  EtcdGateway(URI url, SkippedEntries skipped, Duration timeout) {
    this.base = url.toString().replaceFirst("/$", "");
    this.timeout = timeout;
    this.skipped = skipped;
  }

  /** Reads all keys at one revision, lazily. */
  public Stream<VarveOperation.Put> read() {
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
        CommandOutput.object()
            .put("key", next)
            .put("range_end", NO_END)
            .put("limit", limit)
            .put("revision", revision);
    JsonNode response = post("/v3/kv/range", range);
    if (revision == 0 && !response.has("header")) {
      throw new CommandException(
          ExitCode.UNAVAILABLE, "The response is not a range of keys. Is " + base + " etcd?");
    }
    revision = revision == 0 ? response.path("header").path("revision").asLong() : revision;
    isLast = !response.path("more").asBoolean(false);
    limit = response.toString().length() < PAGE_CHARS ? limit * 2 : Math.max(1, limit / 2);
    JsonNode page = response.path("kvs");
    byte[] last = KeyEscaping.ofBase64(page.path(page.size() - 1).path("key"));
    next = Arrays.copyOf(last, last.length + 1); // the first key after it
    return page;
  }

  private VarveOperation.@Nullable Put put(JsonNode kv) {
    byte[] key = KeyEscaping.ofBase64(kv.path("key"));
    VarveOperation.Put put = skipped.putOrSkip(key, KeyEscaping.ofBase64(kv.path("value")));
    String lease = kv.path("lease").asString("");
    if (put == null || lease.isEmpty()) {
      return put;
    }
    skipped.changed("With a lease, whose remaining time becomes their TTL", key);
    VarveValue value = put.value().expiringAfter(leases.computeIfAbsent(lease, this::left));
    return new VarveOperation.Put(put.key(), value);
  }

  private Duration left(String lease) {
    JsonNode response = post("/v3/lease/timetolive", CommandOutput.object().put("ID", lease));
    return Duration.ofSeconds(Math.max(1, response.path("TTL").asLong()));
  }

  /**
   * Sends a request once, and returns the JSON of the response.
   *
   * @throws CommandException if there is no response, or it is not a success
   */
  private JsonNode post(String path, JsonNode body) {
    HttpResponse<String> response = send(path, body);
    int status = response.statusCode();
    JsonNode json;
    try {
      json = JsonMapper.shared().readTree(response.body());
    } catch (JacksonException _) {
      throw new CommandException(
          ExitCode.ofStatus(status), status + ": The response is not JSON. Is " + base + " etcd?");
    }
    if (status >= 300) {
      throw new CommandException(
          ExitCode.ofStatus(status),
          status + " " + json.path("code").asString("") + ": " + json.path("message").asString(""));
    }
    return json;
  }

  private HttpResponse<String> send(String path, JsonNode body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(base + path))
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(body.toString()))
            .build();
    String noResponse = "POST " + path + " got no response from " + base;
    try {
      // The timeout of a request ends with the headers; this one covers the whole response.
      return http.sendAsync(request, BodyHandlers.ofString())
          .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CommandException(ExitCode.UNAVAILABLE, "POST " + path + " was interrupted.");
    } catch (ExecutionException _) {
      throw new CommandException(ExitCode.UNAVAILABLE, noResponse + '.');
    } catch (TimeoutException _) {
      throw new CommandException(ExitCode.UNAVAILABLE, noResponse + " within " + timeout + '.');
    }
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
