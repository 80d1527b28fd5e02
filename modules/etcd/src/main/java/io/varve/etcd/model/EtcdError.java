package io.varve.etcd.model;

import io.grpc.Status;

/**
 * The errors of the etcd API. An error that etcd also has uses etcd's exact text, because clients
 * match on the text. The errors that only Varve has do not begin with "etcdserver".
 */
public enum EtcdError {
  COMPACTED(Status.Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  FUTURE_REVISION(
      Status.Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  EMPTY_KEY(Status.Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  KEY_NOT_FOUND(Status.Code.INVALID_ARGUMENT, "etcdserver: key not found"),
  VALUE_PROVIDED(Status.Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
  LEASE_PROVIDED(Status.Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  DUPLICATE_KEY(Status.Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  TOO_MANY_OPERATIONS(
      Status.Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  REQUEST_TOO_LARGE(Status.Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
  INVALID_SORT_OPTION(Status.Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
  LEASE_NOT_FOUND(Status.Code.NOT_FOUND, "etcdserver: requested lease not found"),
  LEASE_EXISTS(Status.Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  LEASE_TTL_TOO_LARGE(Status.Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  USER_EMPTY(Status.Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  AUTH_FAILED(
      Status.Code.INVALID_ARGUMENT,
      "etcdserver: authentication failed, invalid user ID or password"),
  AUTH_NOT_ENABLED(Status.Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
  INVALID_TOKEN(Status.Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  PERMISSION_DENIED(Status.Code.PERMISSION_DENIED, "etcdserver: permission denied"),
  NO_SPACE(Status.Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  TOO_MANY_REQUESTS(Status.Code.RESOURCE_EXHAUSTED, "etcdserver: too many requests"),
  /** The store cannot accept the call at the moment, and nothing was changed. */
  NO_LEADER(Status.Code.UNAVAILABLE, "etcdserver: no leader"),
  LEADER_CHANGED(Status.Code.UNAVAILABLE, "etcdserver: leader changed"),
  /** This node is shutting down, and nothing was changed. */
  STOPPED(Status.Code.UNAVAILABLE, "etcdserver: server stopped"),
  /** The call may or may not have taken effect. */
  TIMED_OUT(Status.Code.UNAVAILABLE, "etcdserver: request timed out"),
  CORRUPT(Status.Code.DATA_LOSS, "etcdserver: corrupt cluster"),
  CANCELED(Status.Code.CANCELLED, "etcdserver: request canceled"),
  NOT_ELECTED(Status.Code.UNKNOWN, "election: not leader"),
  NOBODY_ELECTED(Status.Code.UNKNOWN, "election: no leader"),
  MISSING_LEADER_KEY(Status.Code.UNKNOWN, "\"leader\" field must be provided"),
  SESSION_EXPIRED(Status.Code.UNKNOWN, "mutex: session is expired"),
  RIGHTS_CHANGED(
      Status.Code.UNAVAILABLE, "The permissions of this caller have changed. Send the call again."),
  RESPONSE_TOO_LARGE(
      Status.Code.RESOURCE_EXHAUSTED,
      "The response would take more than a quarter of the server's heap. Set a limit, and read in"
          + " pages."),
  INTERNAL(Status.Code.INTERNAL, "The call has failed unexpectedly. See the log of the server.");

  private final Status.Code code;
  private final String text;

  EtcdError(Status.Code code, String text) {
    this.code = code;
    this.text = text;
  }

  public String text() {
    return text;
  }

  public EtcdException exception() {
    return new EtcdException(code, text);
  }
}
