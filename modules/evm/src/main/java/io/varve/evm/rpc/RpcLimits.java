package io.varve.evm.rpc;

import java.time.Duration;

/**
 * Limits on JSON-RPC.
 *
 * @param maxBatch the maximum number of calls in one request
 * @param maxRequestBytes the maximum size of a request
 * @param maxAnswerBytes the maximum size of all results of a request together
 * @param timeout the age of a request after which no further call of the request begins
 * @param maxFilters the maximum number of filters of all callers together
 * @param maxFiltersPerCaller the maximum number of filters of one caller
 * @param filterExpiry how long an unused filter stays installed
 */
public record RpcLimits(
    int maxBatch,
    long maxRequestBytes,
    long maxAnswerBytes,
    Duration timeout,
    int maxFilters,
    int maxFiltersPerCaller,
    Duration filterExpiry) {
  /** Returns the limits of the service. Only the maximum size of a response depends on the heap. */
  public static RpcLimits withMaxAnswerBytes(long maxAnswerBytes) {
    return new RpcLimits(
        1000, 5 << 20, maxAnswerBytes, Duration.ofSeconds(30), 512, 128, Duration.ofMinutes(5));
  }
}
