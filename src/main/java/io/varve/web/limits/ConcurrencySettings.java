package io.varve.web.limits;

import java.time.Duration;
import org.springframework.boot.context.properties.bind.DefaultValue;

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
    @DefaultValue("256") int reads,
    @DefaultValue("1024") int writes,
    @DefaultValue("16") int scans,
    @DefaultValue("64") int streams,
    @DefaultValue("4") int bulkLoads,
    @DefaultValue("1024") int waiting,
    @DefaultValue("1s") Duration maxWait) {}
