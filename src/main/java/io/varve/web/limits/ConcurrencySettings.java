package io.varve.web.limits;

import java.time.Duration;

/**
 * Limits on the calls that run at a time, and on those that wait for a permit.
 *
 * @param reads maximum concurrent reads of keys
 * @param writes maximum concurrent write requests, including those that await their sync
 * @param scans maximum concurrent page requests
 * @param streams maximum concurrent streamed scans
 * @param bulkLoads maximum concurrent bulk loads
 * @param waiting maximum queued requests of each kind
 * @param maxWait how long a request may be queued before it gets 429
 */
public record ConcurrencySettings(
    int reads, int writes, int scans, int streams, int bulkLoads, int waiting, Duration maxWait) {}
