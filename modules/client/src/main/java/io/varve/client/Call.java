package io.varve.client;

import java.time.Instant;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A call of the API. Immutable, but for the attempts at a write, which its copies share.
 *
 * @param target path and query, after the base URI
 * @param kind whether it may be sent again
 * @param expected codes of problems that are ordinary outcomes and not failures
 * @param write the attempts, if the server runs the call once however often it is sent; else null
 */
record Call(
    String method,
    String target,
    Headers headers,
    VarveValue body,
    Kind kind,
    Set<String> expected,
    @Nullable WriteAttempts write) {
  private static final String JSON = "application/json";

  /** The header with the time at which a value in the body expires. */
  static final String EXPIRES = "Varve-Expires";

  static final String TRANSACTIONS = "/v1/transactions";

  private static final VarveValue NOTHING = VarveValue.wrap(new byte[0], null);

  private static final Pattern FOR_ONE_NODE =
      Pattern.compile(
          "/v1/(status|limits|admin/(flush|prune|compact|checkpoints.*|backup|erasures|restore(\\?.*)?))");

  /** Whether a request may be sent again. */
  enum Kind {
    /** Always: it changes nothing, or nothing that matters. */
    SAFE,
    /** Always: the server recognizes it by its call id or its idempotency key, and does it once. */
    KEYED,
    /** Only if the server has certainly not done it. */
    UNKEYED,
    /** Never. */
    ONCE
  }

  static Call read(String target) {
    return of("GET", target, Kind.SAFE);
  }

  /** Creates a write that gets a call id when it is first sent. */
  static Call write(String method, String target) {
    return new Call(
        method, target, Headers.NONE, NOTHING, Kind.KEYED, Set.of(), new WriteAttempts(true));
  }

  /** Creates a write with an idempotency key of the application. */
  static Call write(String method, String target, String idempotencyKey) {
    return new Call(
            method, target, Headers.NONE, NOTHING, Kind.KEYED, Set.of(), new WriteAttempts(false))
        .header("Idempotency-Key", idempotencyKey);
  }

  /** Creates a request that the server does not recognize if it comes again. */
  static Call of(String method, String target, Kind kind) {
    return new Call(method, target, Headers.NONE, NOTHING, kind, Set.of(), null);
  }

  Call header(String name, String value) {
    return new Call(method, target, headers.with(name, value), body, kind, expected, write);
  }

  Call json(byte[] json) {
    return body(VarveValue.wrap(json, JSON));
  }

  Call body(VarveValue value) {
    Call typed = value.hasContentType() ? header("Content-Type", value.contentType()) : this;
    String ttl = value.ttl() == null ? null : value.ttl().toString();
    String expires = value.expiresAt().map(Instant::toString).orElse(ttl);
    Call ending = expires == null ? typed : typed.header(EXPIRES, expires);
    return new Call(method, target, ending.headers, value, kind, expected, write);
  }

  /** Returns this call without retries. */
  Call once() {
    return new Call(method, target, headers, body, Kind.ONCE, expected, write);
  }

  /** Returns this call as one that is sent again only if the server has certainly not done it. */
  Call repeatedOnlyIfUndone() {
    return new Call(method, target, headers, body, Kind.UNKEYED, expected, write);
  }

  /** Returns this call with these codes, and no others, as its ordinary outcomes. */
  Call expecting(String... codes) {
    return new Call(method, target, headers, body, kind, Set.of(codes), write);
  }

  /** Returns this call with the message for its commits; unchanged if it commits nothing. */
  Call withMessage(@Nullable String message) {
    return message != null && commits()
        ? header("Varve-Message", RequestPaths.percentEncoded(message))
        : this;
  }

  /** Whether the call may commit, and so wait for the log. */
  boolean commits() {
    return write != null
        || (kind != Kind.SAFE && target.equals("/v1/txn"))
        || target.equals("/v1/bulk");
  }

  /** Whether the server takes this call in a shared request, and the leader is the node for it. */
  boolean isShareable() {
    if (!target.startsWith(TRANSACTIONS)) {
      return write != null
          ? !target.equals("/v1/revert")
          : target.equals("/v1/txn") || (target.startsWith("/v1/kv") && target.indexOf('?') < 0);
    }
    int afterId = target.indexOf('/', TRANSACTIONS.length() + 1);
    return write != null
        || target.equals(TRANSACTIONS)
        || target.startsWith("/operations", afterId)
        || (method.equals("GET") && target.startsWith("/kv", afterId));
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
    return !isShareable() && FOR_ONE_NODE.matcher(target).matches();
  }

  /** Method and path, for messages. */
  String name() {
    int query = target.indexOf('?');
    return method + ' ' + (query < 0 ? target : target.substring(0, query));
  }
}
