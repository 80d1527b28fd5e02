package io.varve.mvcc.coordination;

import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.model.Value;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * The stored part of the lease on a lock or a job. Times are in milliseconds since 1970.
 *
 * @param storeId the store that granted the lease, which a restore changes
 * @param storedMs when this row was written
 * @param callerId the caller whose share the lease uses; empty without authentication, and in a row
 *     that ends before this field
 */
public record Lease(
    long token,
    String storeId,
    String requestId,
    String owner,
    long grantedMs,
    long storedMs,
    Duration duration,
    String callerId) {

  public static Lease decode(Value row) {
    return FieldReader.read(
        "the row of a lease",
        ByteBuffer.wrap(row.array()),
        in ->
            new Lease(
                in.number(),
                in.text(),
                in.text(),
                in.text(),
                in.number(),
                in.number(),
                Duration.ofMillis(in.number()),
                in.hasMore() ? in.text() : ""));
  }

  public FieldWriter encode() {
    return new FieldWriter()
        .number(token)
        .text(storeId)
        .text(requestId)
        .text(owner)
        .number(grantedMs)
        .number(storedMs)
        .number(duration.toMillis())
        .text(callerId);
  }

  public Lease renewed(long nowMs, Duration next) {
    return new Lease(token, storeId, requestId, owner, grantedMs, nowMs, next, callerId);
  }
}
