package io.varve.model.api;

/**
 * The codes that identify the errors of the store. The embedded API and the HTTP API use the same
 * codes, although some codes occur only in the server. The names of the constants are stable, so
 * programs can depend on them.
 */
public enum ErrorCode {
  /** The request or one of its arguments is invalid. */
  MALFORMED_REQUEST("Malformed request", false),

  /** The key cannot be written unambiguously in the path of a URL. */
  KEY_NOT_PATH_SAFE("Key cannot be carried in a path", false),

  /** The store has not reached the requested revision or time yet. */
  REVISION_IN_FUTURE("Revision is in the future", false),

  /** The page token was not issued by this store, or does not match the request. */
  INVALID_PAGE_TOKEN("Invalid page token", false),

  /**
   * An addition failed, because the stored value is not a decimal integer or the sum does not fit
   * into 64 bits.
   */
  NOT_A_NUMBER("Value is not a decimal integer", false),

  /** The request has no valid credentials. */
  UNAUTHENTICATED("Token is missing or unknown", false),

  /** The caller has no permission for the request. */
  FORBIDDEN("Not allowed", false),

  /** The request conflicts with a mirror, which copies a range of keys from another store. */
  RANGE_IS_MIRRORED("Range is mirrored from another store", false),

  /** The keys belong to an EVM chain or to the etcd API, and cannot be written directly. */
  RANGE_IS_RESERVED("Range is reserved", false),

  /** The requested resource, such as a commit or a member of the cluster, does not exist. */
  NOT_FOUND("No such resource", false),

  /** The key does not exist at the revision that was read. */
  KEY_NOT_FOUND("Key not found", false),

  /** The server knows no transaction with the given id. */
  TRANSACTION_NOT_FOUND("Transaction not found", false),

  /** No hold has the given id. A hold protects a revision from being pruned. */
  HOLD_NOT_FOUND("Hold not found", false),

  /** No tag of the given name covers the requested keys. */
  TAG_NOT_FOUND("Tag not found", false),

  /** A revert would bring back a value that harms the program which owns the key. */
  UNSAFE_REVERT("Unsafe revert", false),

  /** No checkpoint has the given id. */
  CHECKPOINT_NOT_FOUND("Checkpoint not found", false),

  /** The backup does not contain the requested store, revision or time. */
  BACKUP_NOT_FOUND("Backup does not have the target", false),

  /** The resource does not support the HTTP method of the request. */
  METHOD_NOT_ALLOWED("Method not allowed", false),

  /** The server cannot respond in any media type that the request accepts. */
  NOT_ACCEPTABLE("No acceptable representation", false),

  /** The transaction was not committed, because it conflicts with a concurrent commit. */
  TRANSACTION_CONFLICT("Transaction conflict", true),

  /** Another call on the same transaction is still running. */
  TRANSACTION_BUSY("Transaction is busy", true),

  /** An earlier attempt at the same request is still running. */
  IDEMPOTENCY_IN_PROGRESS("Request is in progress", true),

  /** A numbered request of an interactive transaction has arrived twice or out of order. */
  WRONG_STEP("Step is out of order", false),

  /**
   * The sum of an addition would be below the minimum or above the maximum that the request has
   * set.
   */
  NUMBER_OUT_OF_RANGE("Sum is out of range", false),

  /** The claim of a queued job has ended, so its receipt is no longer valid. */
  JOB_LOST("Claim has ended", false),

  /** The lock is not held with the given token. */
  LOCK_LOST("Lock is not held", false),

  /** The operation cannot start while a maintenance job, such as a checkpoint, is running. */
  JOB_RUNNING("Job is running", true),

  /** A file of the checkpoint is missing, was changed, or cannot be read. */
  CHECKPOINT_DAMAGED("Checkpoint is damaged", false),

  /** A part of the backup is missing or was changed. */
  BACKUP_DAMAGED("Backup is damaged", false),

  /** The key that a backup needs is not configured, or cannot be read. */
  BACKUP_KEY_MISSING("Key of the backup is missing", false),

  /** The requested revision or time is older than the history that the store still has. */
  REVISION_PRUNED("Revision is pruned", false),

  /** The requested revision was lost in a crash, or discarded by a restore. */
  REVISION_LOST("Revision was lost", false),

  /** The transaction was rolled back, because it was open for longer than its timeout. */
  TRANSACTION_EXPIRED("Transaction expired", true),

  /** The transaction is already committed or rolled back. */
  TRANSACTION_FINISHED("Transaction is finished", false),

  /**
   * An earlier attempt at the request was committed, but the response to that attempt is no longer
   * stored.
   */
  RESPONSE_EXPIRED("Response is no longer stored", false),

  /** The client id has expired, or was issued before the store was restored or replaced. */
  CLIENT_EXPIRED("Client id is no longer valid", false),

  /**
   * The call does not run, because an earlier attempt was refused or because the client has since
   * made a later call in the same sequence.
   */
  CALL_FINISHED("Call is finished", false),

  /** The body of the request did not arrive completely within the time limit. */
  REQUEST_TIMEOUT("Request came too slowly", true),

  /** A condition of the request, such as the expected revision of a key, is not met. */
  PRECONDITION_FAILED("Precondition failed", false),

  /** A request to replace the store does not name the id of the store that it replaces. */
  PRECONDITION_REQUIRED("Precondition required", false),

  /** A key is longer than the limit. */
  KEY_TOO_LARGE("Key is too large", false),

  /** A value is larger than the limit. */
  VALUE_TOO_LARGE("Value is too large", false),

  /** The transaction has more operations, or writes more bytes, than the limit allows. */
  TRANSACTION_TOO_LARGE("Transaction is too large", false),

  /** The request is larger than the limit. */
  REQUEST_TOO_LARGE("Request is too large", false),

  /** The server does not support the media type of the request body. */
  UNSUPPORTED_MEDIA_TYPE("Unsupported media type", false),

  /** The {@code Idempotency-Key} of the request was already used for a different request. */
  IDEMPOTENCY_KEY_REUSED("Idempotency key was used for another request", false),

  /** A limit on concurrent requests or on another resource is reached. */
  TOO_MANY_REQUESTS("Too many requests", true),

  /** A limit on open transactions is reached. */
  TOO_MANY_TRANSACTIONS("Too many open transactions", true),

  /**
   * The store cannot serve the request at present, for example because the store is read-only or is
   * being reopened.
   */
  STORE_UNAVAILABLE("Store is unavailable", true),

  /** The read requires a complete range, but a mirror is still copying the range. */
  RANGE_NOT_WHOLE("Range is being copied", true),

  /** The bucket or directory of the backup cannot be used. */
  BACKUP_UNAVAILABLE("Backup storage is unavailable", true),

  /**
   * The write was refused, because the store cannot write earlier commits to its files fast enough.
   */
  WRITE_STALL("Writes are stalled", true),

  /** The store is closing, or is already closed. */
  SHUTTING_DOWN("Service is shutting down", true),

  /** The disk is nearly full, or the store has reached its size limit. */
  DISK_FULL("Disk is full", true),
  /**
   * The store cannot be opened, because the directory contains something other than a Varve store.
   */
  NOT_A_VARVE_STORE("Not a Varve store", false),
  /** The store, checkpoint or backup has a format that this version of Varve cannot read. */
  UNKNOWN_FORMAT("Unknown format version", false),
  /** The store cannot be opened, because it is already open in this or another process. */
  STORE_LOCKED("Store is in use", true),
  /** The store cannot be opened, because its directory is not writable. */
  DATA_DIRECTORY_NOT_WRITABLE("Data directory is not writable", false),
  /** A file of the store is damaged. */
  STORAGE_CORRUPTED("Store is damaged", false),
  /** The file system has failed to read or write a file of the store. */
  STORAGE_IO("Store cannot be read or written", true),

  /** An unexpected error has occurred, which indicates a bug in Varve. */
  INTERNAL_ERROR("Internal error", false);

  private final String title;
  private final boolean retryable;

  ErrorCode(String title, boolean retryable) {
    this.title = title;
    this.retryable = retryable;
  }

  /**
   * Returns a short description of this code, which is the same for every occurrence of the error.
   */
  public String title() {
    return title;
  }

  /** Returns whether the same request may succeed if the caller sends it again later. */
  public boolean retryable() {
    return retryable;
  }
}
