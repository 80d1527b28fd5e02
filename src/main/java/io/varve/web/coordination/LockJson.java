package io.varve.web.coordination;

import static io.swagger.v3.oas.annotations.media.Schema.RequiredMode.REQUIRED;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.txn.coordination.Locks;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests and responses of locks. */
final class LockJson {

  private LockJson() {}

  @Schema(name = "AcquireRequest", description = "A request for a lock.")
  record Acquire(
      @Schema(
              description = "The name of the lock.",
              example = "locks/report",
              requiredMode = REQUIRED)
          @Nullable String lock,
      @Schema(
              description = "The name that others see. By default, the name of the caller.",
              example = "host-1",
              maxLength = 1024)
          @Nullable String owner,
      @Schema(
              description = "How long the lease lasts without a renewal; 1 s to 365 days.",
              example = "PT30S",
              defaultValue = "PT15S")
          @Nullable String lease,
      @Schema(
              description = "How long the request may wait; at most 20 s.",
              example = "PT0S",
              defaultValue = "PT0S")
          @Nullable String maxWait,
      @Schema(
              description =
                  "A unique id. A request that repeats the id within 3 s keeps the place among the"
                      + " waiters, and gets the same token if the lock was acquired.",
              example = "6f1c2a9e",
              maxLength = 64)
          @Nullable String requestId) {}

  @Schema(name = "AcquireResponse", description = "The outcome of a request for a lock.")
  record Acquired(
      @Schema(description = "Whether the caller holds the lock.", example = "true")
          boolean acquired,
      @Schema(
              description = "The fencing token; omitted unless the lock was acquired.",
              example = "913")
          @Nullable Long token,
      @Schema(
              description =
                  "The lease began at least this many milliseconds after the request was sent.",
              example = "0")
          long waitedMs) {}

  @Schema(name = "LockRenewal", description = "The renewal of a lock.")
  record Renew(
      @Schema(
              description = "The name of the lock.",
              example = "locks/report",
              requiredMode = REQUIRED)
          @Nullable String lock,
      @Schema(description = "The fencing token.", example = "913", requiredMode = REQUIRED)
          @Nullable Long token,
      @Schema(
              description =
                  "A new duration for the lease, from 1 ms. By default, the duration stays.",
              example = "PT30S")
          @Nullable String lease) {}

  @Schema(
      name = "LockRelease",
      description =
          "A lock to release: its `token`, or the `requestId` of a request that was given up.")
  record Release(
      @Schema(
              description = "The name of the lock.",
              example = "locks/report",
              requiredMode = REQUIRED)
          @Nullable String lock,
      @Schema(description = "The fencing token.", example = "913") @Nullable Long token,
      @Schema(
              description = "Ends the wait of this request, or releases its lock.",
              example = "6f1c2a9e",
              maxLength = 64)
          @Nullable String requestId) {}

  @Schema(name = "LockHolder", description = "The holder of a lock.")
  record Holder(
      @Schema(description = "The name of the holder.", example = "host-1") String owner,
      @Schema(description = "The fencing token.", example = "913") long token,
      @Schema(description = "When the lock was acquired.", example = "2026-11-24T12:00:00.123Z")
          Instant since,
      @Schema(
              description = "When the lease ends unless it is renewed.",
              example = "2026-11-24T12:00:00.123Z")
          Instant expiresAt) {}

  @Schema(name = "LockStatus", description = "A lock with its holder and its waiters.")
  record Status(
      @Schema(description = "The name of the lock.", example = "locks/report") String name,
      @Schema(description = "The holder; omitted if its lease has just ended.")
          @Nullable Holder holder,
      @Schema(
              description = "The owners of the first 1,000 waiters, in order.",
              example = "[\"host-2\"]")
          List<String> waiters) {

    static Status of(Locks.Status lock) {
      Locks.Holder holder = lock.holder();
      return new Status(
          lock.name().text(),
          holder == null
              ? null
              : new Holder(holder.owner(), holder.token(), holder.since(), holder.expiresAt()),
          lock.waiters());
    }
  }

  @Schema(name = "LockPage", description = "A page of locks.")
  record Listing(
      @Schema(description = "The locks, in the order of their names.") List<Status> locks,
      @Schema(
              description = "The `after` of the next page; omitted on the last page.",
              example = "locks/report")
          @Nullable String next) {}
}
