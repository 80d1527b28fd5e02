package io.varve.etcd.model;

import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the API.
 *
 * @param maxTxnOps maximum number of compares in a transaction, and of operations in a branch
 * @param maxRequestBytes the maximum size of a write request
 * @param progressInterval the time between two progress notifications to an idle watch that has
 *     requested them
 * @param advertiseUrl where clients reach the gRPC port of this node, or null to derive it
 * @param isEncrypted whether the gRPC port and the HTTP port use TLS
 * @param heapBytes the heap of the service, of which calls, watches and leases may take parts
 */
public record EtcdSettings(
    int maxTxnOps,
    int maxRequestBytes,
    Duration progressInterval,
    @Nullable URI advertiseUrl,
    boolean isEncrypted,
    long heapBytes) {
  /**
   * How far a message may exceed the request limit and still be received. etcd allows the same
   * margin, so that it can refuse such a message with its own error text.
   */
  private static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

  /** The heap that the unauthenticated calls of one connection may use. A token can have 32 KB. */
  public static final int STRANGER_BYTES = 64 << 10;

  /** The same limit as on the HTTP port, which leaves enough file descriptors for the store. */
  private static final int MAX_CONNECTIONS = 8192;

  /**
   * Returns the maximum number of connections. With authentication, the unauthenticated calls of
   * all connections together may use at most a quarter of the heap.
   */
  public int maxConnections(boolean requiresCredentials) {
    return Math.clamp(
        heapBytes / STRANGER_BYTES / (requiresCredentials ? 4 : 1), 1, MAX_CONNECTIONS);
  }

  /** Returns the maximum size of a message that the server receives. */
  public int maxMessageBytes() {
    return maxRequestBytes + MESSAGE_OVERHEAD_BYTES;
  }

  /** Returns the maximum heap of one request. Protobuf cannot encode much larger messages. */
  public long maxRequestHeapBytes() {
    return Math.min(heapBytes / 4, 1L << 30);
  }

  public long maxWatchHeapBytes() {
    return Math.min(heapBytes / 8, 1L << 30);
  }

  public long maxLeaseHeapBytes() {
    return heapBytes / 8;
  }

  public String urlOf(String hostAndPort) {
    return (isEncrypted ? "https://" : "http://") + hostAndPort;
  }
}
