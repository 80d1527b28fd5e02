package io.varve.etcd.model;

import java.net.URI;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the API.
 *
 * @param maxTxnOps most compares of a transaction, and most operations of a branch
 * @param maxRequestBytes the size of the largest write
 * @param progressInterval the time between two responses to an idle watch that asks for them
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
  /** etcd receives messages up to so much above its limit, to refuse them in its own words. */
  private static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

  /** What the calls of a connection may hold without valid credentials; a token has up to 32 KB. */
  public static final int STRANGER_BYTES = 64 << 10;

  /** As many as on the HTTP port, so that file descriptors are left for the store. */
  private static final int MAX_CONNECTIONS = 8192;

  /** With authentication, strangers on all connections may hold a quarter of the heap. */
  public int maxConnections(boolean requiresCredentials) {
    return Math.clamp(
        heapBytes / STRANGER_BYTES / (requiresCredentials ? 4 : 1), 1, MAX_CONNECTIONS);
  }

  /** The largest message that is received. */
  public int maxMessageBytes() {
    return maxRequestBytes + MESSAGE_OVERHEAD_BYTES;
  }

  /** The heap of one request; protobuf cannot encode much more. */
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
