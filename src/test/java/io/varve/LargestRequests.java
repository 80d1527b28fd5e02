package io.varve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Requests at the default limits, and the data on which their responses are the largest. */
final class LargestRequests {
  static final int VALUE_BYTES = 8 << 20;
  private static final int BODY_BYTES = (24 << 20) - 1024;
  private static final int ENTRIES = 10_000;
  private static final String KEY_TAIL = "k".repeat(4080);
  private static final String NDJSON = "application/x-ndjson";
  private static final String JSON = "application/json";

  private LargestRequests() {}

  /**
   * A request, and its status on a server that has nothing else to do.
   *
   * @param path may have {@code {transaction}}, which stands for a new one
   * @param headers names and values in turn
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Request(int status, String method, String path, byte[] body, String... headers) {
    @Override
    public String toString() {
      return "%s %.100s with %s bytes %s".formatted(method, path, body.length, List.of(headers));
    }
  }

  private static Request get(String path, String... headers) {
    return new Request(200, "GET", path, new byte[0], headers);
  }

  private static Request post(int status, String path, String json) {
    return new Request(status, "POST", path, json.getBytes(UTF_8), "Content-Type", JSON);
  }

  private static Request bulk(String lines) {
    return new Request(200, "POST", "/v1/bulk", lines.getBytes(UTF_8), "Content-Type", NDJSON);
  }

  private static String list(int count, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(joining(",", "[", "]"));
  }

  private static String put(String key, String value) {
    return "{\"put\":{\"key\":\"%s\",\"value\":%s}}".formatted(key, value);
  }

  /** The largest value in four kinds. JSON needs six bytes for each zero. */
  static List<Request> largestValues() {
    byte[] binary = new byte[VALUE_BYTES];
    Arrays.fill(binary, (byte) 0xff);
    List<byte[]> values =
        List.of(
            new byte[VALUE_BYTES],
            binary,
            ("€" + "a".repeat(VALUE_BYTES - 3)).getBytes(UTF_8),
            "a".repeat(VALUE_BYTES).getBytes(UTF_8));
    return IntStream.range(0, values.size())
        .mapToObj(i -> new Request(200, "PUT", "/v1/kv/large/" + i, values.get(i)))
        .toList();
  }

  /** Writes of the most operations, the longest keys, and the largest values. */
  static List<Request> writes() {
    String base64 =
        "{\"base64\":\"%s\"}".formatted(Base64.getEncoder().encodeToString(new byte[VALUE_BYTES]));
    String text = "\"€%s\"".formatted("a".repeat(VALUE_BYTES - 3));
    String escaped = "\"%s\"".formatted("\\u0000".repeat(BODY_BYTES / 6));
    String longKeys = list(3_900, i -> put("long/" + i + KEY_TAIL, "\"\""));
    String ranges =
        list(100, i -> "{\"deleteRange\":{\"prefix\":\"none/%s%s\"}}".formatted(i, KEY_TAIL));
    String small = list(ENTRIES, i -> put("s/" + Integer.toString(i, 36), "\"\""));
    return List.of(
        post(200, "/v1/batch", "{\"operations\":%s}".formatted(small)),
        post(200, "/v1/batch", "{\"operations\":%s}".formatted(longKeys)),
        post(200, "/v1/batch", "{\"operations\":%s}".formatted(ranges)),
        post(200, "/v1/batch", "{\"operations\":[%s]}".formatted(put("job/0", escaped))),
        post(200, "/v1/txn", "{\"success\":[%s]}".formatted(put("job/1", base64))),
        post(200, "/v1/txn", "{\"success\":[%s]}".formatted(put("job/2", text))),
        post(
            200,
            "/v1/transactions/{transaction}/operations",
            "{\"operations\":[%s]}".formatted(put("job/3", base64))),
        new Request(202, "PUT", "/v1/transactions/{transaction}/kv/a", new byte[VALUE_BYTES]),
        new Request(200, "PUT", "/v1/kv/job/1", new byte[VALUE_BYTES]),
        bulk((put("job/4", base64) + "\n").repeat(2) + put("job/5", escaped)));
  }

  /** Reads of the largest values in each form, and of the most entries. */
  static List<Request> reads() {
    List<Request> reads = new ArrayList<>();
    for (int kind = 0; kind < 3; kind++) {
      String key = "large/" + kind;
      String get = "[{\"get\":{\"key\":\"%s\"}}]".formatted(key);
      reads.add(get("/v1/kv/" + key));
      reads.add(get("/v1/entries/" + key, "Accept-Encoding", "gzip"));
      reads.add(get("/v1/entries?limit=10000&start=" + key));
      reads.add(get("/v1/history?limit=10000&key=" + key));
      reads.add(post(200, "/v1/txn", "{\"success\":%s}".formatted(get)));
    }
    String scans = list(9, _ -> "{\"scan\":{\"prefix\":\"s/\",\"limit\":10000}}");
    reads.addAll(
        List.of(
            get("/v1/entries?prefix=large/", "Accept", NDJSON),
            get("/v1/entries?prefix=long/&keysOnly=true&limit=10000"),
            get("/v1/entries?prefix=large/&changedSince={first}&limit=10000"),
            get("/v1/transactions/{transaction}/entries?prefix=large/&limit=10000"),
            get("/v1/transactions/{transaction}/kv/large/0?form=entry"),
            get("/v1/count"),
            get("/v1/diff?prefix=large/&from={first}&values=true&limit=10000"),
            get("/v1/diff?prefix=large/&from=0&values=true", "Accept", NDJSON),
            get("/v1/timeline?buckets=1000"),
            get("/v1/log?limit=1000"),
            post(200, "/v1/revert", "{\"whole\":true,\"revision\":0,\"dryRun\":true}"),
            get("/v1/revisions/{longKeys}"),
            get("/v1/watch?prefix=large/&snapshot=true&progress=PT1S"),
            get("/v1/watch?prefix=large/&after={first}&previous=true&progress=PT1S"),
            get("/v1/watch?prefix=long/&after={first}&progress=PT1S"),
            post(200, "/v1/txn", "{\"success\":%s}".formatted(scans)),
            post(200, "/v1/pop", "{\"prefix\":\"job/\",\"limit\":10000}")));
    return reads;
  }

  /** A pop whose response is to be stored with its commit. */
  static Request idempotentPop(long number) {
    byte[] body = "{\"prefix\":\"job/\",\"limit\":10000}".getBytes(UTF_8);
    String key = String.format(Locale.ROOT, "pop-%d", number);
    return new Request(200, "POST", "/v1/pop", body, "Content-Type", JSON, "Idempotency-Key", key);
  }

  /** Bodies within the limit of bytes whose objects or results would fill the heap. */
  static List<Request> refused() {
    String objects = "[%s{}]".formatted("{},".repeat(BODY_BYTES / 3));
    String string = "\"€%s\"".formatted("a".repeat(BODY_BYTES));
    String scans = list(1_000, _ -> "{\"scan\":{\"prefix\":\"s/\",\"limit\":10000}}");
    String gets = list(ENTRIES, _ -> "{\"get\":{\"key\":\"large/0\"}}");
    return List.of(
        post(413, "/v1/txn", "{\"success\":%s}".formatted(scans)),
        post(413, "/v1/txn", "{\"success\":%s}".formatted(gets)),
        post(413, "/v1/txn", "{\"compare\":%s}".formatted(objects)),
        post(413, "/v1/batch", "{\"operations\":%s}".formatted(objects)),
        post(413, "/v1/batch", "{\"operations\":[%s]}".formatted(put("a", string))),
        post(413, "/v1/transactions", "{\"label\":%s}".formatted(string)),
        post(413, "/v1/admin/holds", "{\"label\":%s}".formatted(string)),
        bulk("{\"put\":{\"key\":{\"prefix\":%s}}}".formatted(objects)),
        bulk(put("a", string)));
  }
}
