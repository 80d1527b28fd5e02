package io.varve.txn.coordination;

import io.varve.mvcc.coordination.ResourceName;
import java.time.Duration;

/**
 * A request for a lock or for jobs.
 *
 * @param id identifies the request. A request with the same id takes over its wait, and gets the
 *     leases that it has got
 * @param isRepeatable whether the caller knows the id, and so may come back for its place in the
 *     line
 * @param callerId the principal whose share of the leases is used
 * @param owner the name that others see for the holder of a lock
 * @param check runs at least once a second during a wait, and throws if the request must end
 */
public record LeaseRequest(
    ResourceName name,
    String id,
    boolean isRepeatable,
    String callerId,
    String owner,
    Duration lease,
    Duration maxWait,
    Runnable check) {}
