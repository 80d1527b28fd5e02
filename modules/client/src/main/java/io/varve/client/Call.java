package io.varve.client;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A request to the server. Immutable.
 *
 * @param target path and query, after the base URI
 * @param headers names and values in turn
 * @param kind whether it may be sent again
 * @param expected codes of problems that are ordinary outcomes and not failures
 */
record Call(
    String method,
    String target,
    List<String> headers,
    VarveValue body,
    Kind kind,
    Set<String> expected) {
  private static final String JSON = "application/json";

  /** The header with the time at which a value in the body expires. */
  static final String EXPIRES = "Varve-Expires";

  private static final VarveValue NOTHING = VarveValue.wrap(new byte[0], null);

  private static final Pattern FOR_ONE_NODE =
      Pattern.compile(
          "/v1/(status|limits|admin/(flush|prune|compact|checkpoints.*|backup|restore))");

  /** Whether a request may be sent again. */
  enum Kind {
    /** Always: it changes nothing, or nothing that matters. */
    SAFE,
    /** Always: the server recognizes it by its idempotency key, and does it once. */
    KEYED,
    /** Only if the server has certainly not done it. */
    UNKEYED,
    /** Never. */
    ONCE
  }

  Call {
    headers = List.copyOf(headers);
    expected = Set.copyOf(expected);
  }

  static Call read(String target) {
    return new Call("GET", target, List.of(), NOTHING, Kind.SAFE, Set.of());
  }

  /** Creates a write with an idempotency key, which no other write may have. */
  static Call write(String method, String target, String idempotencyKey) {
    return new Call(method, target, List.of(), NOTHING, Kind.KEYED, Set.of())
        .header("Idempotency-Key", idempotencyKey);
  }

  /** Creates a request without an idempotency key. */
  static Call of(String method, String target, Kind kind) {
    return new Call(method, target, List.of(), NOTHING, kind, Set.of());
  }

  Call header(String name, String value) {
    List<String> more = new ArrayList<>(headers);
    more.add(name);
    more.add(value);
    return new Call(method, target, more, body, kind, expected);
  }

  Call json(byte[] json) {
    return body(VarveValue.wrap(json, JSON));
  }

  Call body(VarveValue value) {
    Call typed = value.hasContentType() ? header("Content-Type", value.contentType()) : this;
    String ttl = value.ttl() == null ? null : value.ttl().toString();
    String expires = value.expiresAt().map(Instant::toString).orElse(ttl);
    Call ending = expires == null ? typed : typed.header(EXPIRES, expires);
    return new Call(method, target, ending.headers, value, kind, expected);
  }

  /** Returns this call without retries. */
  Call once() {
    return new Call(method, target, headers, body, Kind.ONCE, expected);
  }

  Call expecting(String... codes) {
    Set<String> more = new HashSet<>(expected);
    more.addAll(List.of(codes));
    return new Call(method, target, headers, body, kind, more);
  }

  /** Returns this call with the message for its commits; unchanged if it commits nothing. */
  Call withMessage(@Nullable String message) {
    boolean commits = kind == Kind.KEYED || target.equals("/v1/txn") || target.equals("/v1/bulk");
    return commits && message != null
        ? header("Varve-Message", RequestPaths.percentEncoded(message))
        : this;
  }

  /** Whether the body is sent, even if it is empty. */
  boolean hasBody() {
    return method.equals("PUT") || method.equals("POST");
  }

  /** Whether any node of a cluster can serve the request, not only the leader. */
  boolean isForAnyNode() {
    return target.contains("?revision=") || target.startsWith("/v1/watch");
  }

  /** Whether the request is about one node and its files, so that no other can serve it. */
  boolean isForOneNode() {
    return FOR_ONE_NODE.matcher(target).matches();
  }

  /** Method and path, for messages. */
  String name() {
    int query = target.indexOf('?');
    return method + ' ' + (query < 0 ? target : target.substring(0, query));
  }
}
