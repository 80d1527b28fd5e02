package io.varve.model;

import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.Map;

/** Creates the errors for requests without authentication or permission. */
public final class AccessErrors {
  private static final String NO_GRANT = " Ask the operator of this service for that permission.";

  private AccessErrors() {}

  /** The token is missing or unknown; the error does not tell which. */
  public static StoreException unauthenticated() {
    return StoreErrors.of(
        ErrorCode.UNAUTHENTICATED,
        "This request needs a valid token in the header Authorization: Bearer.");
  }

  /** The credentials of a running call have expired or were revoked. */
  public static StoreException revoked() {
    return StoreErrors.of(
        ErrorCode.UNAUTHENTICATED,
        "The credentials have expired or were revoked during this call. Continue with"
            + " valid credentials.");
  }

  /** The caller of a running call has lost a right. */
  public static StoreException rightsLost() {
    return StoreErrors.of(
        ErrorCode.FORBIDDEN, "The caller has lost a permission during this call." + NO_GRANT);
  }

  /** The caller is known, and has no right at all. */
  public static StoreException noGrant() {
    return StoreErrors.of(
        ErrorCode.FORBIDDEN,
        "No grant names you or one of your groups. Show the output of varve whoami to the operator"
            + " of this service.");
  }

  /** The client has no grant for an action on keys; {@code verb} names the action. */
  public static StoreException forbidden(String verb, KeyRange range) {
    return forbidden(verb, "You may not " + verb + " " + describe(range) + ".");
  }

  /** The client has no grant for an action on the service as a whole, or on any key. */
  public static StoreException forbidden(String verb) {
    return forbidden(verb, "You have no permission for the action " + verb + ".");
  }

  /** A write touches the keys with {@code prefix}, which only a chain may write. */
  public static StoreException reserved(Key prefix) {
    return StoreErrors.of(
        ErrorCode.RANGE_IS_RESERVED,
        "Keys with the prefix %s belong to a chain. Send a transaction to the chain, or set varve.evm.direct-writes."
            .formatted(prefix));
  }

  /** A write to the keys of the etcd API. */
  public static StoreException reservedForEtcd(Key prefix) {
    return StoreErrors.of(
        ErrorCode.RANGE_IS_RESERVED,
        ("Keys with the prefix %s belong to the etcd API. Write them with an etcd"
                + " client, or bring back earlier values with a revert.")
            .formatted(prefix));
  }

  /** A page of another site sent the request through a browser, or it used another host name. */
  public static StoreException foreignOrigin(String why) {
    return StoreErrors.of(ErrorCode.FORBIDDEN, why);
  }

  private static StoreException forbidden(String verb, String what) {
    return StoreErrors.error(ErrorCode.FORBIDDEN, what + NO_GRANT, Map.of("action", verb));
  }

  private static String describe(KeyRange range) {
    Key start = range.start();
    Key end = range.end();
    if (start != null && end != null && end.equals(start.successor())) {
      return "the key " + start;
    }
    String from = start == null ? "the first key" : start.toString();
    String to = end == null ? "the last key" : "before " + end;
    return start == null && end == null
        ? "all keys; limit the request to a prefix that your token covers"
        : "all keys from " + from + " to " + to;
  }
}
