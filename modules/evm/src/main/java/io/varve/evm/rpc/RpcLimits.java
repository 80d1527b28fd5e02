package io.varve.evm.rpc;

import java.time.Duration;

/**
 * Limits on JSON-RPC.
 *
 * @param maxBatch calls in one request
 * @param maxRequestBytes bytes of a request
 * @param maxAnswerBytes bytes of all results of a request together
 * @param timeout the age of a request after which none of its calls begins
 * @param maxFilters filters of all callers together
 * @param maxFiltersPerCaller filters of one caller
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
  /** Returns the limits of the service, of which only the size of a response follows the heap. */
  public static RpcLimits withMaxAnswerBytes(long maxAnswerBytes) {
    return new RpcLimits(
        1000, 5 << 20, maxAnswerBytes, Duration.ofSeconds(30), 512, 128, Duration.ofMinutes(5));
  }
}
