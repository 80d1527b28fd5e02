package io.varve.web.coordination;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.txn.coordination.Locks;
import io.varve.web.openapi.Doc;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests and responses of locks. */
final class LockJson {

  private LockJson() {}

  @Schema(name = "AcquireRequest", description = "A request for a lock.")
  record Acquire(
      @Doc.Required @Nullable String lock,
      @Doc("The name that others see. By default, the name of the caller.")
          @Doc.Example("host-1")
          @Schema(maxLength = 1024)
          @Nullable String owner,
      @Schema(defaultValue = "PT15S") @Nullable String lease,
      @Schema(defaultValue = "PT0S") @Nullable String maxWait,
      @Doc(
              "A unique id. A request that repeats the id within 3 s keeps the place among the"
                  + " waiters, and gets the same token if the lock was acquired.")
          @Doc.Example("6f1c2a9e")
          @Schema(maxLength = 64)
          @Nullable String requestId) {}

  @Schema(name = "AcquireResponse", description = "The outcome of a request for a lock.")
  record Acquired(
      @Doc("Whether the caller holds the lock.") boolean acquired,
      @Doc("The fencing token; omitted unless the lock was acquired.") @Nullable Long token,
      long waitedMs) {}

  @Schema(name = "LockRenewal", description = "The renewal of a lock.")
  record Renew(
      @Doc.Required @Nullable String lock,
      @Doc.Required @Nullable Long token,
      @Doc("A new duration for the lease, from 1 ms. By default, the duration stays.")
          @Nullable String lease) {}

  @Schema(
      name = "LockRelease",
      description =
          "A lock to release: its `token`, or the `requestId` of a request that was given up.")
  record Release(
      @Doc.Required @Nullable String lock,
      @Nullable Long token,
      @Doc("Ends the wait of this request, or releases its lock.")
          @Doc.Example("6f1c2a9e")
          @Schema(maxLength = 64)
          @Nullable String requestId) {}

  @Schema(name = "LockHolder", description = "The holder of a lock.")
  record Holder(
      @Doc("The name of the holder.") @Doc.Example("host-1") String owner,
      long token,
      @Doc("When the lock was acquired.") Instant since,
      @Doc("When the lease ends unless it is renewed.") @Doc.Example("2026-11-24T12:00:00.123Z")
          Instant expiresAt) {}

  @Schema(name = "LockStatus", description = "A lock with its holder and its waiters.")
  record Status(
      @Doc("The name of the lock.") @Doc.Example("locks/report") String name,
      @Doc("The holder; omitted if its lease has just ended.") @Nullable Holder holder,
      @Doc("The owners of the first 1,000 waiters, in order.") @Doc.Example("[\"host-2\"]")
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
      @Doc("The locks, in the order of their names.") List<Status> locks,
      @Doc("The `after` of the next page; omitted on the last page.") @Doc.Example("locks/report")
          @Nullable String next) {}
}
